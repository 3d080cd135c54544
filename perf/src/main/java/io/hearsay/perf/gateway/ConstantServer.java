package io.hearsay.perf.gateway;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

import io.hearsay.perf.rig.ChildJvm;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.NullMarked;

/** The baseline: Netty with one event loop and a handler that returns a constant, without routing or a token. */
@NullMarked
public final class ConstantServer extends SimpleChannelInboundHandler<HttpRequest>
{
    private final byte[] value;

    private ConstantServer(final byte[] value)
    {
        this.value = value;
    }

    /** Serves a value of the given length, and responds to each line of its parent with its port. */
    public static void main(final String[] args) throws IOException
    {
        final byte[] value = new byte[Integer.parseInt(args[0])];
        final Channel listener = new ServerBootstrap().channel(NioServerSocketChannel.class)
            .group(new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("http", true), NioIoHandler.newFactory()))
            .childHandler(new ChannelInitializer<>()
            {
                @Override
                protected void initChannel(final Channel channel)
                {
                    channel.pipeline().addLast(new HttpServerCodec(), new ConstantServer(value));
                }
            })
            .bind(InetAddress.getLoopbackAddress(), 0).syncUninterruptibly().channel();
        ChildJvm.serve(_ -> String.valueOf(((InetSocketAddress)listener.localAddress()).getPort()));
    }

    @Override
    protected void channelRead0(final ChannelHandlerContext context, final HttpRequest request)
    {
        final FullHttpResponse response = new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.OK, context.alloc().ioBuffer(value.length).writeBytes(value));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM)
            .setInt(HttpHeaderNames.CONTENT_LENGTH, value.length);
        context.writeAndFlush(response, context.voidPromise());
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable error)
    {
        context.close(); // The load generator resets its connections.
    }
}
