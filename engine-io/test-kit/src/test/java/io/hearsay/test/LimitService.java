package io.hearsay.test;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.Hearsay;

/**
 * The example service in TESTING.md. It deliberately applies changes in arrival order, so its replicas can diverge.
 */
// begin
final class LimitService
{
    private final Map<String, String> limits = new ConcurrentHashMap<>();
    private final Hearsay node;

    LimitService(final Hearsay node)
    {
        this.node = node;
        node.topic("limits").subscribe(change ->
        {
            final String[] pair = change.value().split("=");
            limits.put(pair[0], pair[1]);
        });
    }

    void set(final String name, final String limit)
    {
        node.topic("limits").publish(name + "=" + limit);
    }

    String get(final String name)
    {
        return limits.get(name);
    }
}
// end
