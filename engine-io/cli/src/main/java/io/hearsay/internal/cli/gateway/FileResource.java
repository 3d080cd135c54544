package io.hearsay.internal.cli.gateway;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.handler.codec.http.HttpMethod;
import org.jspecify.annotations.NullMarked;

/** Serves <code>/v1/files</code> from the stores that the operator has opened. Thread-safe. */
@NullMarked
final class FileResource
{
    private static final String PATH = "/v1/files/{store}/{file}";

    /** The estimated bytes of heap for the buffers of the gateway and the store during one transfer. */
    private static final int TRANSFER_LENGTH = 3 << 20;

    /** An upload hashes and writes without a pause, which would occupy a carrier of the virtual threads. */
    private static final Executor UPLOADS = Thread.ofPlatform().name("hearsay-gateway-upload").daemon()::start;

    private final Map<String, FileStore> stores;
    private final InitialSync sync;

    FileResource(final Map<String, FileStore> stores, final InitialSync sync)
    {
        this.stores = stores;
        this.sync = sync;
    }

    List<Route> routes()
    {
        return List.of(
            Route.of(HttpMethod.GET, PATH, this::get),
            Route.of(HttpMethod.HEAD, PATH, this::get),
            Route.of(HttpMethod.PUT, PATH, this::put).withStreamedBody(FileStore.MAX_LENGTH),
            Route.of(HttpMethod.DELETE, PATH, this::delete),
            Route.of(HttpMethod.GET, "/v1/files/{store}", this::list));
    }

    private FileStore store(final Request request)
    {
        final FileStore store = stores.get(request.name());
        if (store == null)
        {
            throw new Problem(Problem.Type.NOT_FOUND, "The gateway has not opened the store \"" + request.name() +
                "\". Start it with --files STORE=DIR.");
        }
        return store;
    }

    private void get(final Request request, final Exchange exchange)
    {
        final FileStore store = store(request);
        exchange.reserve(TRANSFER_LENGTH);
        exchange.await(
            Exchange.WORKERS,
            () -> CompletableFuture.completedFuture(store.open(request.key(), InitialSync.TIMEOUT)
                .orElseThrow(() -> new Problem(Problem.Type.NOT_FOUND, "The store has no such file."))),
            file -> Download.start(file, request, exchange));
    }

    private void put(final Request request, final Exchange exchange)
    {
        final FileStore store = store(request);
        exchange.reserve(TRANSFER_LENGTH);
        exchange.await(UPLOADS, () -> store.put(request.key(), exchange.body()), exchange::respond);
    }

    private void delete(final Request request, final Exchange exchange)
    {
        final FileStore store = store(request);
        exchange.confirm(() -> store.remove(request.key()));
    }

    private void list(final Request request, final Exchange exchange)
    {
        final FileStore store = store(request);
        sync.runAfter(exchange, () -> exchange.await(
            Exchange.WORKERS,
            () -> CompletableFuture.completedFuture(store.list()),
            files -> JsonList.send(exchange, files.stream().map(FileResource::json).iterator())));
    }

    private static String json(final FileInfo file)
    {
        return JsonLines.object(
            "name", file.name(), "length", file.length(), "version", file.version(),
            "writtenMs", file.writtenAt().toEpochMilli());
    }
}
