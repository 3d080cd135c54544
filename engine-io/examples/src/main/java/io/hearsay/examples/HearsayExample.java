package io.hearsay.examples;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.hearsay.GossipEngine;
import io.hearsay.Hearsay;

/**
 * Uses topics, tables, requests and member events through the high-level API. Shown in CLIENTS.md.
 */
final class HearsayExample
{
    private HearsayExample()
    {
    }

    static List<String> run(final String secret, final Consumer<List<String>> application)
    {
        final List<String> log = new CopyOnWriteArrayList<>();
        // begin
        try (Hearsay node = Hearsay.join(new GossipEngine.Context()
            .bind("127.0.0.1:0").nodeName("pricing-3").passphrase(secret)))
        {
            node.subscribe("limits.changed", message -> log.add(message.sender().name() + ": " + message.text()));
            node.publish("limits.changed", "EURUSD=1000000").thenRun(() -> log.add("confirmed"));

            final Hearsay.Table limits = node.table("limits");
            limits.onChange((key, value) -> log.add(key + " is " + value)); // Reports current values, then changes.
            limits.put("EURUSD", "1000000");

            node.onRequest("limit", request -> limits.get(request.text()));
            node.request("pricing-3", "limit", "EURUSD", Duration.ofSeconds(1)).thenAccept(log::add);
            node.onMember((event, member) -> log.add(event + " " + member.name()));
            application.accept(log);
        }
        // end
        return log;
    }
}
