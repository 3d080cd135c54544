package io.hearsay.examples;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.hearsay.GossipEngine;
import io.hearsay.Hearsay;

/**
 * Text, callbacks and futures, as CLIENTS.md shows them.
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
            node.publish("limits.changed", "EURUSD=1000000").thenRun(() -> log.add("every node has it"));

            final Hearsay.Table limits = node.table("limits");
            limits.onChange((key, value) -> log.add(key + " is " + value)); // first all values, then each change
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
