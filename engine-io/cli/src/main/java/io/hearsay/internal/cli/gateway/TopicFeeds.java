package io.hearsay.internal.cli.gateway;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.Codec;
import io.hearsay.Gap;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.channel.EventLoop;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of topics as events. The clients of one event loop that select the same topics share a feed, which
 * has one subscription and encodes each message once. A feed never waits for a client. Its events form a linked list,
 * and each client refers to the last event that it was sent, so only the events that a client is missing stay on the
 * heap. A client that falls too far behind skips them with a gap.
 */
@NullMarked
final class TopicFeeds
{
    static final long MAX_BACKLOG_LENGTH = 16 << 20;

    private static final int EVENT_OVERHEAD = 64;
    private static final byte[] SUBSCRIBED = EventStream.event("subscribed", JsonLines.object("subscribed", true));

    /** Only its own event loop adds, uses and removes a feed. */
    private final Map<FeedId, Feed> feeds = new ConcurrentHashMap<>();
    private final AtomicInteger backloggedFeedCount = new AtomicInteger();
    private final Hearsay node;
    private final long totalBacklogLength;

    private record FeedId(EventLoop loop, String name, boolean isPrefix)
    {
    }

    /** Creates feeds whose backlogs together have at most the given number of bytes. */
    TopicFeeds(final Hearsay node, final long totalBacklogLength)
    {
        this.node = node;
        this.totalBacklogLength = totalBacklogLength;
    }

    void subscribe(final String name, final boolean isPrefix, final Exchange exchange)
    {
        final Feed feed = feeds.computeIfAbsent(new FeedId(exchange.channel().eventLoop(), name, isPrefix), Feed::new);
        final Client client = new Client(exchange, feed.last);
        feed.clients.add(client);
        exchange.onEnd(() -> feed.remove(client));
        exchange.onWritable(client::drain);
        EventStream.start(exchange);
        exchange.write(SUBSCRIBED);
        exchange.flush();
    }

    private static byte[] encode(final Message<byte[]> message)
    {
        final Member sender = message.sender();
        final List<Object> fields =
            new ArrayList<>(List.of("origin", HexFormat.of().toHexDigits(sender.nodeId()), "name", sender.name()));
        if (!sender.identity().isEmpty())
        {
            fields.addAll(List.of("identity", sender.identity()));
        }
        fields.addAll(List.of("topic", message.topic(), "text", message.value()));
        if (!message.headers().isEmpty())
        {
            fields.addAll(List.of("headers", message.headers()));
        }
        return EventStream.event("message", JsonLines.object(fields.toArray()));
    }

    private static byte[] encode(final Gap gap)
    {
        final String cause = gap.cause().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return EventStream.event("gap", gap.nodeId() == 0 ? JsonLines.object("gap", cause, "count", gap.count()) :
            JsonLines.object("origin", HexFormat.of().toHexDigits(gap.nodeId()), "gap", cause, "count", gap.count()));
    }

    /** An event, with the totals of its feed up to and including it. */
    private static final class Event
    {
        private final byte[] bytes;
        private final long totalLength;
        private final long totalMessageCount;
        private final long totalUncountedGaps;
        private @Nullable Event next;

        Event(final byte[] bytes, final long totalLength, final long totalMessageCount, final long totalUncountedGaps)
        {
            this.bytes = bytes;
            this.totalLength = totalLength;
            this.totalMessageCount = totalMessageCount;
            this.totalUncountedGaps = totalUncountedGaps;
        }
    }

    private static final class Client
    {
        private final Exchange exchange;
        private Event position;
        private long skippedCount;
        private boolean hasSkippedUncountedGap;
        private long reservedLength;

        Client(final Exchange exchange, final Event position)
        {
            this.exchange = exchange;
            this.position = position;
        }

        void skipTo(final Event event)
        {
            skippedCount += event.totalMessageCount - position.totalMessageCount;
            hasSkippedUncountedGap |= event.totalUncountedGaps > position.totalUncountedGaps;
            position = event;
            exchange.execute(this::reserveUnsent); // A refusal removes this client from the feed.
        }

        /** A client that has stopped within a long event retains that event, which no backlog includes. */
        private void reserveUnsent()
        {
            final long length = exchange.unsentLength();
            exchange.reserve(length - reservedLength);
            reservedLength = length;
        }

        void drain()
        {
            if (reservedLength > 0 && exchange.isWritable())
            {
                reserveUnsent();
            }
            if (exchange.isWritable() && (skippedCount > 0 || hasSkippedUncountedGap))
            {
                final long count = hasSkippedUncountedGap ? 0 : skippedCount;
                exchange.write(EventStream.event("gap", JsonLines.object("gap", "slow-consumer", "count", count)));
                skippedCount = 0;
                hasSkippedUncountedGap = false;
            }
            for (Event event = position.next; event != null && exchange.isWritable(); event = event.next)
            {
                exchange.write(event.bytes);
                position = event;
            }
            exchange.flush();
        }
    }

    private final class Feed
    {
        private final Set<Client> clients = new LinkedHashSet<>();
        private final FeedId id;
        private final Subscription subscription;
        private final Future<?> timer;
        private Event last = new Event(new byte[0], 0, 0, 0);
        private boolean isScheduled;
        private boolean isBacklogged;

        Feed(final FeedId id)
        {
            this.id = id;
            final SubscriptionOptions options =
                SubscriptionOptions.defaults().executor(id.loop).gapHandler(gap -> append(encode(gap), gap.count()));
            subscription = id.isPrefix ?
                node.topicsWithPrefix(id.name, Codec.bytes()).subscribe(this::onMessage, options) :
                node.topic(id.name, Codec.bytes()).subscribe(this::onMessage, options);
            // The share of a silent feed shrinks when other feeds get a backlog.
            timer = id.loop.scheduleWithFixedDelay(this::distribute, 1, 1, TimeUnit.SECONDS);
        }

        private void onMessage(final Message<byte[]> message)
        {
            append(encode(message), 1);
        }

        /** Adds an event that stands for a number of messages, which is 0 for a gap of unknown size. */
        private void append(final byte[] bytes, final long count)
        {
            final Event event = new Event(bytes, last.totalLength + bytes.length + EVENT_OVERHEAD,
                last.totalMessageCount + count, last.totalUncountedGaps + (count == 0 ? 1 : 0));
            last.next = event;
            last = event;
            if (!isScheduled) // The messages of one turn of the listener share a system call.
            {
                isScheduled = true;
                id.loop.execute(this::distribute);
            }
        }

        private void distribute()
        {
            isScheduled = false;
            final long share = totalBacklogLength / Math.max(1, backloggedFeedCount.get());
            boolean hasBacklog = false;
            for (final Client client : clients)
            {
                client.drain();
                if (last.totalLength - client.position.totalLength > Math.min(MAX_BACKLOG_LENGTH, share))
                {
                    client.skipTo(last);
                }
                hasBacklog |= client.position != last;
            }
            setBacklogged(hasBacklog);
        }

        private void setBacklogged(final boolean hasBacklog)
        {
            if (hasBacklog != isBacklogged)
            {
                isBacklogged = hasBacklog;
                backloggedFeedCount.addAndGet(hasBacklog ? 1 : -1);
            }
        }

        void remove(final Client client)
        {
            clients.remove(client);
            if (clients.isEmpty())
            {
                feeds.remove(id);
                timer.cancel(false);
                subscription.close();
                setBacklogged(false);
            }
        }
    }
}
