package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The HTTP server. Creating it checks its files, so that a mistake is reported before the node joins the cluster. */
@NullMarked
public final class Gateway implements AutoCloseable
{
    /** The default limit of open connections. */
    public static final int MAX_CONNECTIONS = 4_096;

    /** This many further connections are notified of the limit. Any others are closed without a response. */
    private static final int MAX_REFUSED_CONNECTIONS = 64;
    private static final int MAX_EVENT_LOOPS = 4;
    private static final int MAX_PART_LENGTH = 64 * 1_024;
    private static final long RELOAD_INTERVAL_MS = 500;
    private static final long CLOSE_TIMEOUT_S = 3;

    static
    {
        // Netty would prefer SLF4J, which hearsay.jar contains without a provider.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    private final ChannelGroup connections = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final ScheduledExecutorService reloader = Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name("hearsay-gateway-files").daemon().factory());
    private final Options options;
    private final Consumer<Throwable> errorHandler;
    private final Tokens tokens;
    private final @Nullable ServerCertificate certificate;
    private final EventLoopGroup loops;
    private @Nullable Channel listener;

    /**
     * The configuration of a gateway.
     *
     * @param tlsDirectory the directory with tls.crt and tls.key, or null for plain HTTP.
     * @param origins the web origins that receive CORS headers.
     * @param heapLength the bytes of heap from which the gateway derives its memory limits.
     */
    public record Options(
        InetSocketAddress address,
        Path tokenFile,
        @Nullable Path readTokenFile,
        @Nullable Path tlsDirectory,
        Set<String> origins,
        int maxConnections,
        long heapLength)
    {
    }

    public Gateway(final Options options, final Consumer<Throwable> errorHandler) throws IOException
    {
        this.options = options;
        this.errorHandler = errorHandler;
        tokens = new Tokens(options.tokenFile, options.readTokenFile);
        certificate = options.tlsDirectory == null ? null : new ServerCertificate(options.tlsDirectory);
        loops = new MultiThreadIoEventLoopGroup(
            Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, MAX_EVENT_LOOPS),
            new DefaultThreadFactory("hearsay-gateway", true), NioIoHandler.newFactory());
    }

    /** Serves a node that has been started, and returns the URL of the gateway. */
    public String start(final Hearsay node, final Map<String, FileStore> stores)
    {
        final Admission admission =
            new Admission(new Router(routes(node, stores, options.heapLength)), tokens, options.origins);
        final MemoryBudget budget = new MemoryBudget(options.heapLength / 3);
        final ChannelFuture bound = new ServerBootstrap().group(loops).channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(8 * 1_024, 16 * 1_024))
            .childHandler(new ChannelInitializer<>()
            {
                @Override
                protected void initChannel(final Channel channel)
                {
                    accept(channel, admission, budget);
                }
            })
            .bind(options.address).awaitUninterruptibly();
        if (!bound.isSuccess())
        {
            throw new IllegalStateException("Cannot listen at " + NetUtil.toSocketAddressString(options.address) +
                ": " + bound.cause().getMessage() + ". Choose another address with --listen.", bound.cause());
        }

        listener = bound.channel();
        reloader.scheduleWithFixedDelay(this::reload, RELOAD_INTERVAL_MS, RELOAD_INTERVAL_MS, TimeUnit.MILLISECONDS);
        final int port = ((InetSocketAddress)listener.localAddress()).getPort();
        return (certificate == null ? "http://" : "https://") +
            NetUtil.toSocketAddressString(new InetSocketAddress(options.address.getAddress(), port));
    }

    static List<Route> routes(final Hearsay node, final Map<String, FileStore> stores, final long heapLength)
    {
        final InitialSync sync = new InitialSync(node);
        final byte[] document = readOpenApiDocument();
        return Stream.of(
            new TableResource(node, sync).routes(),
            new TopicResource(node, heapLength / 6).routes(),
            new CounterResource(node, sync).routes(),
            new EndpointResource(node).routes(),
            new FileResource(stores, sync).routes(),
            new RoleResource(node).routes(),
            new MemberResource(node).routes(),
            List.of(Route.of(HttpMethod.GET, "/v1/openapi.json",
                (_, exchange) -> exchange.respond(HttpResponseStatus.OK, Exchange.JSON, document))))
            .flatMap(List::stream).toList();
    }

    private static byte[] readOpenApiDocument()
    {
        try (InputStream document = Objects.requireNonNull(Gateway.class.getResourceAsStream("openapi.json")))
        {
            return document.readAllBytes();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void accept(final Channel channel, final Admission admission, final MemoryBudget budget)
    {
        connections.add(channel);
        final int excess = connections.size() - options.maxConnections;
        if (excess > MAX_REFUSED_CONNECTIONS)
        {
            channel.close();
            return;
        }

        final Problem refusal = excess <= 0 ? null : new Problem(Problem.Type.OVERLOADED, "The gateway has " +
            options.maxConnections + " open connections. Close some, or start another gateway.");
        if (certificate != null)
        {
            channel.pipeline().addLast(certificate.newHandler(channel.alloc()));
        }
        channel.pipeline().addLast(
            new HttpServerCodec(new HttpDecoderConfig().setMaxChunkSize(MAX_PART_LENGTH)
                .setMaxInitialLineLength(Admission.MAX_HEAD_LENGTH).setMaxHeaderSize(Admission.MAX_HEAD_LENGTH)),
            new Connection(channel, admission, budget, errorHandler, refusal));
    }

    private void reload()
    {
        try
        {
            tokens.poll(errorHandler);
            if (certificate != null)
            {
                certificate.poll(errorHandler);
            }
        }
        catch (final RuntimeException ex) // An exception would cancel all later reloads.
        {
            errorHandler.accept(ex);
        }
    }

    /** Ends the streams, and gives the other open requests a few seconds to finish. The node stays open. */
    @Override
    public void close()
    {
        reloader.shutdownNow();
        if (listener != null)
        {
            listener.close().awaitUninterruptibly();
            listener = null;
        }
        for (final Channel channel : connections)
        {
            final Connection connection = channel.pipeline().get(Connection.class);
            if (connection != null)
            {
                channel.eventLoop().execute(connection::stop);
            }
        }
        connections.newCloseFuture().awaitUninterruptibly(CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        connections.close().awaitUninterruptibly();
        loops.shutdownGracefully(0, CLOSE_TIMEOUT_S, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
