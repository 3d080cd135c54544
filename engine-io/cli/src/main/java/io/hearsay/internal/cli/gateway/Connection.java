package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Serves the requests of one connection, one at a time. It keeps reading while a response is open, because that is how
 * it notices that the client has gone.
 */
@NullMarked
final class Connection extends ChannelInboundHandlerAdapter
{
    /** The seconds in which the first request must arrive. A client without a token cannot extend them. */
    static final int FIRST_REQUEST_TIMEOUT_S = 10;

    /** The seconds for which an unused connection stays open, and for which a body may make no progress. */
    static final int IDLE_TIMEOUT_S = 60;

    /** The seconds for which the connection discards the body of a refused request before it closes. */
    private static final int LINGER_TIMEOUT_S = 2;

    /** The parts of pipelined requests, which wait for the current response. */
    private final Queue<HttpObject> input = new ArrayDeque<>();
    private final Channel channel;
    private final Admission admission;
    private final MemoryBudget budget;
    private final Consumer<Throwable> errorHandler;
    private final @Nullable Problem refusal;
    private @Nullable Future<?> timer;
    private @Nullable Exchange exchange;
    private @Nullable Request request;
    private long bodyLength;
    private int remainingSeconds = FIRST_REQUEST_TIMEOUT_S;
    private boolean isServing;

    /** Creates a connection that responds to its first request with the refusal, unless that is null. */
    Connection(
        final Channel channel,
        final Admission admission,
        final MemoryBudget budget,
        final Consumer<Throwable> errorHandler,
        final @Nullable Problem refusal)
    {
        this.channel = channel;
        this.admission = admission;
        this.budget = budget;
        this.errorHandler = errorHandler;
        this.refusal = refusal;
    }

    @Override
    public void handlerAdded(final ChannelHandlerContext context)
    {
        timer = channel.eventLoop().scheduleWithFixedDelay(this::onSecond, 1, 1, TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message)
    {
        input.add((HttpObject)message);
        serve();
    }

    @Override
    public void channelWritabilityChanged(final ChannelHandlerContext context)
    {
        if (channel.isWritable())
        {
            if (request != null)
            {
                remainingSeconds = Math.max(remainingSeconds, IDLE_TIMEOUT_S);
            }
            if (exchange != null)
            {
                exchange.resumeLater();
            }
            channel.eventLoop().execute(this::serve);
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context)
    {
        if (timer != null)
        {
            timer.cancel(false);
        }
        if (exchange != null)
        {
            exchange.abort();
        }
        input.forEach(ReferenceCountUtil::release);
        input.clear();
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable error)
    {
        if (!(error instanceof IOException || error instanceof DecoderException)) // Those are the client's failures.
        {
            errorHandler.accept(error);
        }
        channel.close();
    }

    /** Ends a stream or an unused connection now, and any other connection after its response. */
    void stop()
    {
        if (exchange == null || exchange.isEnded())
        {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            return;
        }

        exchange.disableKeepAlive();
        if (exchange.isStreaming())
        {
            exchange.fail(new Problem(Problem.Type.CLOSED, "The gateway is shutting down."));
        }
    }

    private void serve()
    {
        if (isServing)
        {
            return;
        }

        isServing = true;
        try
        {
            while (!input.isEmpty() && canAccept(input.element()))
            {
                accept(input.remove());
            }
        }
        finally
        {
            isServing = false;
        }
        channel.config().setAutoRead(input.isEmpty() && !isUploadPaused());
    }

    private boolean canAccept(final HttpObject part)
    {
        if (exchange == null || !(part instanceof HttpRequest))
        {
            return true;
        }
        if (exchange.isEventStream())
        {
            channel.close(); // The stream may never end, and pausing the input would hide the end of the client.
            return false;
        }
        return exchange.isEnded() && exchange.isKeptAlive() && channel.isWritable();
    }

    private boolean isUploadPaused()
    {
        final Exchange current = exchange;
        return current != null && !current.isEnded() && request != null && request.route().isBodyStreamed() &&
            !current.body().isComplete() && current.body().pauseIfFull(() -> current.execute(this::serve));
    }

    private void accept(final HttpObject part)
    {
        try
        {
            if (part instanceof HttpRequest head)
            {
                final Exchange next = new Exchange(channel, head, budget, errorHandler);
                exchange = next;
                request = null;
                bodyLength = 0;
                next.onEnd(() -> onEnd(next));
                next.guard(() -> onHead(next));
            }
            final Exchange current = exchange;
            if (part instanceof HttpContent content && current != null)
            {
                current.guard(() -> onContent(current, content));
            }
        }
        finally
        {
            ReferenceCountUtil.release(part);
        }
    }

    private void onHead(final Exchange current)
    {
        if (refusal != null)
        {
            current.disableKeepAlive();
            throw refusal;
        }

        final Request admitted = admission.admit(current);
        if (admitted == null)
        {
            return;
        }
        request = admitted;
        remainingSeconds = IDLE_TIMEOUT_S;
        if (admitted.route().isBodyStreamed())
        {
            admitted.route().handler().accept(admitted, current);
        }
        if (HttpUtil.is100ContinueExpected(current.head()))
        {
            channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    private void onContent(final Exchange current, final HttpContent content)
    {
        if (content.decoderResult().isFailure())
        {
            current.disableKeepAlive();
            throw Admission.malformed(content.decoderResult().cause());
        }

        final Request admitted = current.isEnded() ? null : request;
        final int length = content.content().readableBytes();
        if (admitted != null && length > 0)
        {
            remainingSeconds = IDLE_TIMEOUT_S;
            bodyLength += length;
            Admission.requireLength(bodyLength, admitted.route());
            if (!admitted.route().isBodyStreamed())
            {
                current.reserve(2L * length + RequestBody.PART_OVERHEAD); // The handler makes a copy.
            }
            current.body().add(ByteBufUtil.getBytes(content.content()));
        }
        if (content instanceof LastHttpContent)
        {
            current.body().complete();
            if (admitted != null && !admitted.route().isBodyStreamed())
            {
                admitted.route().handler().accept(admitted, current);
            }
        }
    }

    private void onEnd(final Exchange ended)
    {
        if (ended.isBodyUnread())
        {
            remainingSeconds = Math.min(remainingSeconds, LINGER_TIMEOUT_S);
        }
        else if (request != null)
        {
            remainingSeconds = IDLE_TIMEOUT_S;
        }
        if (!isServing && !channel.config().isAutoRead())
        {
            channel.eventLoop().execute(this::serve);
        }
    }

    private void onSecond()
    {
        final Exchange current = exchange;
        final Request admitted = request;
        if (current == null || current.isEnded() || admitted == null)
        {
            if (--remainingSeconds <= 0)
            {
                channel.close();
            }
            return;
        }

        current.guard(() -> admission.recheck(admitted));
        final boolean awaitsBody = !current.body().isComplete() && channel.config().isAutoRead();
        final boolean awaitsReader = current.isStreaming() && !current.isWritable() && !current.isEventStream();
        if (!current.isEnded() && (awaitsBody || awaitsReader) && --remainingSeconds <= 0)
        {
            current.fail(new Problem(
                Problem.Type.REQUEST_TIMEOUT, "The body has made no progress for " + IDLE_TIMEOUT_S + " s."));
        }
    }
}
