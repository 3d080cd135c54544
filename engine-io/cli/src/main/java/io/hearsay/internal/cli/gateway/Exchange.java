package io.hearsay.internal.cli.gateway;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.Receipt;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * One request's body and its response. Only the event loop of the connection may use it, unless a method states
 * otherwise. After the exchange has ended, its output is ignored.
 */
@NullMarked
final class Exchange
{
    static final AsciiString BYTES = HttpHeaderValues.APPLICATION_OCTET_STREAM;
    static final AsciiString JSON = HttpHeaderValues.APPLICATION_JSON;
    static final AsciiString EVENTS = HttpHeaderValues.TEXT_EVENT_STREAM;

    /** Runs each task on its own virtual thread, because a write can wait for ten seconds during back pressure. */
    static final Executor WORKERS = Thread::startVirtualThread;

    private static final AsciiString PROBLEM = AsciiString.cached("application/problem+json");
    private static final AsciiString CONTENT_TYPE_OPTIONS = AsciiString.cached("x-content-type-options");
    private static final AsciiString NO_SNIFF = AsciiString.cached("nosniff");
    private static final int CHUNK_LENGTH = 32 * 1_024;

    /** Checks only the values, because all names are constants. */
    private static final HttpHeadersFactory HEADERS =
        DefaultHttpHeadersFactory.headersFactory().withNameValidation(false);

    private final HttpHeaders headers = HEADERS.newHeaders();
    private final List<Runnable> endActions = new ArrayList<>(1);

    /** Long arrays are copied only as the client reads, because thousands of streams can share one message. */
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>(0);
    private final Channel channel;
    private final HttpRequest head;
    private final MemoryBudget budget;
    private final Consumer<Throwable> errorHandler;
    private final RequestBody body = new RequestBody();
    private State state = State.AWAITING_RESPONSE;
    private boolean isKeptAlive;
    private long reservedLength;
    private @Nullable ByteBuf chunk;
    private Runnable writableAction = () -> {};
    private Consumer<Problem> abortAction = _ -> abort();

    private enum State
    {
        AWAITING_RESPONSE, STREAMING, ENDED
    }

    Exchange(
        final Channel channel,
        final HttpRequest head,
        final MemoryBudget budget,
        final Consumer<Throwable> errorHandler)
    {
        this.channel = channel;
        this.head = head;
        this.budget = budget;
        this.errorHandler = errorHandler;
        isKeptAlive = head.protocolVersion().isKeepAliveDefault() && HttpUtil.isKeepAlive(head);
        // Together with the fixed content types, this keeps a browser from rendering a stored value.
        headers.add(CONTENT_TYPE_OPTIONS, NO_SNIFF).add(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
    }

    Channel channel()
    {
        return channel;
    }

    HttpRequest head()
    {
        return head;
    }

    RequestBody body()
    {
        return body;
    }

    /** Returns the headers of the response, which may be changed until it starts. */
    HttpHeaders headers()
    {
        return headers;
    }

    boolean isStreaming()
    {
        return state == State.STREAMING;
    }

    /** Returns true while the response is a stream without an end, whose client may pause for any time. */
    boolean isEventStream()
    {
        return isStreaming() && headers.contains(HttpHeaderNames.CONTENT_TYPE, EVENTS, false);
    }

    boolean isEnded()
    {
        return state == State.ENDED;
    }

    boolean isKeptAlive()
    {
        return isKeptAlive;
    }

    void disableKeepAlive()
    {
        isKeptAlive = false;
    }

    /** Counts bytes of heap until the exchange ends, or releases them if the change is negative. */
    void reserve(final long change)
    {
        if (state != State.ENDED)
        {
            budget.change(reservedLength, reservedLength + change);
            reservedLength += change;
        }
    }

    /** Adds an action for the end of the exchange, which includes a lost connection. Runs it now if that has passed. */
    void onEnd(final Runnable action)
    {
        if (state == State.ENDED)
        {
            action.run();
        }
        else
        {
            endActions.add(action);
        }
    }

    /** Runs a step, and fails the exchange if the step throws. */
    void guard(final Runnable step)
    {
        try
        {
            step.run();
        }
        catch (final RuntimeException ex)
        {
            fail(ex);
        }
    }

    /** Queues a {@linkplain #guard guarded} step on the event loop. Any thread may call this method. */
    void execute(final Runnable step)
    {
        try
        {
            channel.eventLoop().execute(() -> guard(step));
        }
        catch (final RejectedExecutionException ignore)
        {
            // The gateway has stopped, which has ended all exchanges.
        }
    }

    /** Makes a call that may block on another thread, and passes the result of its stage to the event loop. */
    <T> void await(final Executor executor, final Callable<CompletionStage<T>> call, final Consumer<T> resultHandler)
    {
        executor.execute(() ->
        {
            try
            {
                call.call().whenComplete((result, failure) ->
                    execute(failure == null ? () -> resultHandler.accept(result) : () -> fail(failure)));
            }
            catch (final Exception | OutOfMemoryError ex)
            {
                execute(() -> fail(ex));
            }
        });
    }

    /** Makes a write that may block, and responds with its receipt. */
    void confirm(final Callable<CompletionStage<Receipt>> write)
    {
        await(WORKERS, write, this::respond);
    }

    void respond(final Receipt receipt)
    {
        respond(JsonLines.object("memberCount", receipt.memberCount()));
    }

    void respond(final String json)
    {
        respond(HttpResponseStatus.OK, JSON, (json + "\n").getBytes(UTF_8));
    }

    void respond(final HttpResponseStatus status, final AsciiString type, final byte[] content)
    {
        if (state == State.AWAITING_RESPONSE)
        {
            prepare(type).setInt(HttpHeaderNames.CONTENT_LENGTH, content.length);
            send(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status,
                channel.alloc().ioBuffer(content.length).writeBytes(content), headers, EmptyHttpHeaders.INSTANCE));
        }
    }

    /** Starts a response whose body follows. It is chunked, unless the caller has set its length. */
    void start(final HttpResponseStatus status, final AsciiString type)
    {
        if (state == State.AWAITING_RESPONSE)
        {
            if (!headers.contains(HttpHeaderNames.CONTENT_LENGTH) && head.protocolVersion().isKeepAliveDefault())
            {
                headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
            }
            state = State.STREAMING;
            channel.writeAndFlush(new DefaultHttpResponse(HttpVersion.HTTP_1_1, status, prepare(type)));
        }
    }

    private HttpHeaders prepare(final AsciiString type)
    {
        if (isBodyUnread())
        {
            isKeptAlive = false;
        }
        if (!isKeptAlive)
        {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        return headers.set(HttpHeaderNames.CONTENT_TYPE, type);
    }

    /** Returns true if the client has announced a body, and has not finished sending it. */
    boolean isBodyUnread()
    {
        return !body.isComplete() && head.decoderResult().isSuccess() &&
            (HttpUtil.getContentLength(head, 0L) > 0 || HttpUtil.isTransferEncodingChunked(head));
    }

    /** Returns false if the client has yet to read earlier output, or the response is not being streamed. */
    boolean isWritable()
    {
        return state == State.STREAMING && unsent.isEmpty() && channel.isWritable();
    }

    /** Sets the action that continues the response when the exchange may have become writable again. */
    void onWritable(final Runnable action)
    {
        writableAction = action;
    }

    /** Runs the action of {@link #onWritable} after the event loop has served its other connections. */
    void resumeLater()
    {
        channel.eventLoop().schedule(() -> guard(this::resume), 0, TimeUnit.NANOSECONDS);
    }

    private void resume()
    {
        copyUnsent();
        writableAction.run();
        flush();
    }

    /** Appends to the body of the response. The bytes must not change, and may wait for {@link #flush()}. */
    void write(final byte[] bytes)
    {
        if (state != State.STREAMING)
        {
            return;
        }

        if (bytes.length > CHUNK_LENGTH || !unsent.isEmpty())
        {
            unsent.add(ByteBuffer.wrap(bytes));
            copyUnsent();
        }
        else
        {
            copy(bytes, 0, bytes.length);
        }
    }

    private void copyUnsent()
    {
        while (!unsent.isEmpty() && channel.isWritable())
        {
            final ByteBuffer first = unsent.element();
            final int length = Math.min(first.remaining(), CHUNK_LENGTH);
            copy(first.array(), first.position(), length);
            if (!first.position(first.position() + length).hasRemaining())
            {
                unsent.remove();
            }
        }
    }

    private void copy(final byte[] bytes, final int offset, final int length)
    {
        if (chunk == null)
        {
            chunk = channel.alloc().ioBuffer(length);
        }
        if (chunk.writeBytes(bytes, offset, length).readableBytes() >= CHUNK_LENGTH)
        {
            flush();
        }
    }

    /** Returns the bytes of the arrays that stay on the heap until the client reads. */
    long unsentLength()
    {
        return unsent.stream().mapToLong(ByteBuffer::capacity).sum();
    }

    void flush()
    {
        if (chunk != null)
        {
            final DefaultHttpContent content = new DefaultHttpContent(chunk);
            chunk = null;
            channel.writeAndFlush(content, channel.voidPromise());
        }
    }

    /** Completes a response that has been {@linkplain #start started}, or aborts it if long output is waiting. */
    void finish()
    {
        if (!unsent.isEmpty())
        {
            abort();
        }
        else if (state == State.STREAMING)
        {
            flush();
            send(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    private void send(final HttpObject last)
    {
        // Closing a socket that has unread input resets it, which can destroy the response. The connection waits.
        if (isKeptAlive || isBodyUnread())
        {
            channel.writeAndFlush(last, channel.voidPromise());
        }
        else
        {
            channel.writeAndFlush(last).addListener(ChannelFutureListener.CLOSE);
        }
        end();
    }

    /** Sets how a started response reports a failure. By default, the connection is closed before the body's end. */
    void onAbort(final Consumer<Problem> action)
    {
        abortAction = action;
    }

    void fail(final Throwable failure)
    {
        if (state == State.ENDED)
        {
            return;
        }

        final Problem problem = Problem.of(failure);
        if (problem.type() == Problem.Type.INTERNAL_ERROR)
        {
            errorHandler.accept(failure);
        }
        if (state == State.STREAMING)
        {
            abortAction.accept(problem);
        }
        else
        {
            problem.headers().forEach(headers::set);
            final byte[] content = (problem.json() + "\n").getBytes(UTF_8);
            respond(HttpResponseStatus.valueOf(problem.type().status), PROBLEM, content);
        }
    }

    /** Closes the connection without completing the response. */
    void abort()
    {
        isKeptAlive = false;
        channel.close();
        end();
    }

    private void end()
    {
        if (state == State.ENDED)
        {
            return;
        }

        reserve(-reservedLength);
        state = State.ENDED;
        writableAction = () -> {};
        unsent.clear();
        if (chunk != null)
        {
            chunk.release();
            chunk = null;
        }
        body.discard();
        for (final Runnable action : endActions)
        {
            try
            {
                action.run();
            }
            catch (final RuntimeException ex)
            {
                errorHandler.accept(ex);
            }
        }
    }
}
