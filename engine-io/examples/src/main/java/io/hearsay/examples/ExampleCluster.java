package io.hearsay.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import org.agrona.IoUtil;

/** Runs the nodes of an example in one JVM. In production, each node would be a separate process with a key file. */
final class ExampleCluster implements AutoCloseable
{
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Deque<Hearsay> nodes = new ArrayDeque<>();
    private final byte[] key = new byte[32];
    private final Path directory;

    ExampleCluster() throws IOException
    {
        new SecureRandom().nextBytes(key);
        directory = Files.createTempDirectory("hearsay-example-");
    }

    /** Builds a node whose seed is the first node, which must have been started. */
    Hearsay build(final String name)
    {
        final HearsayBuilder builder =
            Hearsay.builder().nodeName(name).bind("127.0.0.1:0").directory(directory.resolve(name));
        if (!nodes.isEmpty())
        {
            builder.discovery(nodes.getLast().self().address());
        }
        nodes.push(builder.key(key).build());
        return nodes.getFirst();
    }

    @Override
    public void close()
    {
        nodes.forEach(Hearsay::close);
        IoUtil.delete(directory.toFile(), true);
    }
}
