package io.hearsay.examples;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;

/**
 * Combines static addresses, a file, DNS and a custom discovery source. Shown in DISCOVERY.md.
 */
final class DiscoveryExample
{
    private DiscoveryExample()
    {
    }

    static boolean run(final String secret, final Path file)
    {
        // begin
        final Set<String> registry = ConcurrentHashMap.newKeySet(); // Represents your service registry.
        try (Hearsay node = Hearsay.builder().bind("127.0.0.1:0").passphrase(secret)
            .discovery("127.0.0.1:7401", "localhost:7402", "file:" + file, "dns:localhost:7403")
            .discovery(() -> registry) // The node polls this source every second.
            .build().start())
        {
            registry.add("127.0.0.1:7404");
            GossipEngine.of(node).discover(); // Refreshes discovery immediately.
            final boolean result = registry.remove("127.0.0.1:7404");
            return result;
        }
        // end
    }
}
