package io.hearsay.perf.defaults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.openjdk.jmh.annotations.Setup;

/** Hearsay with a cluster key, which makes it the only product that encrypts. */
final class HearsayProduct implements Product
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Hearsay node;
    private final Topic<byte[]> topic;
    private final Table<byte[]> table;
    private final Endpoint<byte[], byte[]> echo;
    private Member server;

    HearsayProduct(final Setup setup, final HearsayBuilder builder) throws IOException
    {
        final Path keyFile = setup.directory().resolve("cluster.key");
        if (setup.index() == 0)
        {
            KeyFile.generate(keyFile);
        }
        node = builder.name("node-" + setup.index()).bind("127.0.0.1:" + setup.port())
            .seeds("127.0.0.1:" + setup.ports().get(0)).keyFile(keyFile)
            .directory(setup.directory().resolve("node-" + setup.index())).build();
        topic = node.topic("events", Codec.bytes());
        table = node.table("values", Codec.bytes());
        echo = node.endpoint("echo", Codec.bytes(), Codec.bytes());
        if (setup.index() > 0)
        {
            topic.subscribe(message -> setup.receiver().accept(message.value()));
            table.watch(change -> setup.receiver().accept(change.newValue()));
            echo.serveSync(Message::value);
        }
        if (!node.start().awaitMembers(setup.index() + 1, TIMEOUT))
        {
            throw new IllegalStateException("The node has not found the other nodes.");
        }
    }

    @Override
    public int memberCount()
    {
        return node.members().size();
    }

    @Override
    public void publish(final byte[] message)
    {
        topic.publish(message);
    }

    @Override
    public void put(final String key, final byte[] value)
    {
        table.put(key, value);
    }

    @Override
    public byte[] request(final byte[] request)
    {
        server = server == null ? node.member("node-1").orElseThrow() : server;
        return echo.request(server, request, TIMEOUT).join();
    }

    @Override
    public void close()
    {
        node.close();
    }
}
