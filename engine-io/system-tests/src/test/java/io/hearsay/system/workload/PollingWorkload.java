package io.hearsay.system.workload;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.system.check.ClientHistory.Mode;
import io.hearsay.system.check.Subscriber;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** The workload of a polling client that has neither a gap handler nor a topic filter. */
final class PollingWorkload extends ClientWorkload
{
    private static final TopicName EVENTS_TOPIC = TopicName.of(Subscriber.EVENTS);
    private static final TopicName FEED_TOPIC = TopicName.of(FEED);
    private static final int POLL_LIMIT = 256;

    private record Pending(long position, CompletableFuture<?> receipt)
    {
    }

    private final Mode mode;
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
    private final Queue<Pending> pending = new ArrayDeque<>();
    private GossipClient client;
    private SharedTable table;

    PollingWorkload(final String name, final Mode mode, final Recorder recorder)
    {
        super(name, recorder);
        this.mode = mode;
    }

    @Override
    public boolean isTerminated()
    {
        return mode != Mode.REATTACHING && !client.isConnected();
    }

    @Override
    void attach(final Path directory)
    {
        final ClientContext context = new ClientContext().reattach(mode == Mode.REATTACHING);
        // An embedded client shares the log with its node, so only a handler can attribute its errors.
        client = GossipClient.attach(directory, mode == Mode.EMBEDDED ? context.errorHandler(this::onError) : context);
        table = client.table(TABLE);
    }

    @Override
    int poll()
    {
        while (!pending.isEmpty() &&
            pending.peek().position <= Math.max(client.confirmedPosition(), client.unconfirmedPosition()))
        {
            final Pending settled = pending.remove();
            if (client.isConfirmed(settled.position))
            {
                settled.receipt.complete(null);
            }
            else
            {
                settled.receipt.cancel(false);
            }
        }
        return client.poll(this::onMessage, POLL_LIMIT);
    }

    @Override
    boolean isAvailable()
    {
        return client.isConnected();
    }

    @Override
    String get(final String key)
    {
        return Reads.withoutWaiting(() -> table.get(key), null);
    }

    @Override
    CompletableFuture<?> putEphemeral(final String key)
    {
        final int length = buffer.putStringWithoutLengthAscii(0, key);
        return receiptOf(table.putEphemeral(buffer, 0, length, buffer, 0, length));
    }

    @Override
    CompletableFuture<?> publish(final String text)
    {
        final int offset = FEED_TOPIC.putPrefix(buffer, 0);
        final int length = offset + buffer.putStringWithoutLengthAscii(offset, text);
        return receiptOf(client.offer(buffer, 0, length, FEED_TOPIC.number()));
    }

    @Override
    void detach()
    {
        client.close();
    }

    private CompletableFuture<?> receiptOf(final long result)
    {
        final CompletableFuture<?> receipt = new CompletableFuture<>();
        if (result > 0)
        {
            pending.add(new Pending(result, receipt));
        }
        else
        {
            receipt.cancel(false);
        }
        return receipt;
    }

    private void onMessage(final DirectBuffer payload, final int offset, final int length, final MessageHeader header)
    {
        if (header.topic() == EVENTS_TOPIC.number())
        {
            final int prefixLength = EVENTS_TOPIC.prefixLength();
            recorder.onMessage(payload.getStringWithoutLengthUtf8(offset + prefixLength, length - prefixLength));
        }
    }
}
