package io.hearsay.internal.cli.gateway;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.Topic;
import io.hearsay.internal.cli.json.JsonLineReader;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.handler.codec.http.HttpMethod;
import org.jspecify.annotations.NullMarked;

/** Serves <code>/v1/topics</code>. Thread-safe. */
@NullMarked
final class TopicResource
{
    /** The limit of a message with the default options, which also counts its topic and its headers. */
    static final int MAX_MESSAGE_LENGTH = 1 << 20;
    static final int MAX_BATCH_COUNT = 10_000;

    private static final List<String> BATCH_FIELDS = List.of("text", "textEncoding", "headers");

    private final Hearsay node;
    private final TopicFeeds feeds;

    private record Outgoing(byte[] value, Map<String, String> headers)
    {
    }

    TopicResource(final Hearsay node, final long backlogLength)
    {
        this.node = node;
        feeds = new TopicFeeds(node, backlogLength);
    }

    List<Route> routes()
    {
        return List.of(
            Route.of(HttpMethod.POST, "/v1/topics/{topic}", this::publish, "batch", "header")
                .withBody(MAX_MESSAGE_LENGTH),
            Route.of(HttpMethod.GET, "/v1/topics/{topic}", this::subscribe),
            Route.of(HttpMethod.GET, "/v1/topics", this::subscribeToPrefix, "prefix"));
    }

    private void subscribe(final Request request, final Exchange exchange)
    {
        feeds.subscribe(request.name(), false, exchange);
    }

    private void subscribeToPrefix(final Request request, final Exchange exchange)
    {
        feeds.subscribe(Objects.requireNonNullElse(request.text("prefix"), ""), true, exchange);
    }

    private void publish(final Request request, final Exchange exchange)
    {
        final Topic<byte[]> topic = node.topic(request.name(), Codec.bytes());
        final Map<String, String> headers = request.messageHeaders();
        final byte[] body = exchange.body().take();
        if (!request.flag("batch"))
        {
            exchange.confirm(() -> Problem.translateTooLong(() -> topic.publish(body, headers)));
            return;
        }
        if (!headers.isEmpty())
        {
            throw Problem.invalid("In a batch, give the headers in the field \"headers\" of each line.");
        }

        exchange.reserve(4L * body.length); // The records and futures of small messages exceed their lines.
        exchange.await(Exchange.WORKERS, () -> publishAll(topic, parse(body)), exchange::respond);
    }

    private static List<Outgoing> parse(final byte[] body) throws IOException
    {
        final List<Outgoing> messages = new ArrayList<>();
        final JsonLineReader reader = new JsonLineReader(new ByteArrayInputStream(body), BATCH_FIELDS);
        while (reader.next())
        {
            if (messages.size() == MAX_BATCH_COUNT)
            {
                throw new Problem(
                    Problem.Type.BODY_TOO_LONG, "A batch may have at most " + MAX_BATCH_COUNT + " messages.");
            }
            messages.add(new Outgoing(reader.bytes("text"), reader.texts("headers")));
        }
        return messages;
    }

    /** Stops at the first message that the node rejects, so that the published messages are a prefix of the batch. */
    private static CompletableFuture<String> publishAll(final Topic<byte[]> topic, final List<Outgoing> messages)
    {
        final List<CompletableFuture<Receipt>> receipts = new ArrayList<>(messages.size());
        for (final Outgoing message : messages)
        {
            try
            {
                final CompletableFuture<Receipt> receipt =
                    Problem.translateTooLong(() -> topic.publish(message.value, message.headers));
                if (receipt.isCompletedExceptionally())
                {
                    receipt.join();
                }
                receipts.add(receipt);
            }
            catch (final Problem | CompletionException ex)
            {
                final Problem problem = Problem.of(ex);
                final int sentCount = receipts.size() + (problem.type() == Problem.Type.NOT_CONFIRMED ? 1 : 0);
                return confirmAll(receipts, sentCount).thenApply(_ ->
                {
                    throw problem.withField("sentCount", sentCount);
                });
            }
        }
        return confirmAll(receipts, receipts.size())
            .thenApply(memberCount -> JsonLines.object("memberCount", memberCount, "sentCount", receipts.size()));
    }

    /** Returns the lowest member count, which is 0 if there are no receipts. */
    private static CompletableFuture<Integer> confirmAll(
        final List<CompletableFuture<Receipt>> receipts, final int sentCount)
    {
        return CompletableFuture.allOf(receipts.toArray(CompletableFuture<?>[]::new)).handle((_, failure) ->
        {
            if (failure != null)
            {
                throw Problem.of(failure).withField("sentCount", sentCount);
            }
            return receipts.stream().mapToInt(receipt -> receipt.resultNow().memberCount()).min().orElse(0);
        });
    }
}
