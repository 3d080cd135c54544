package io.hearsay.internal.cli.gateway;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.NullMarked;

/** Serves <code>/v1/tables</code>. Thread-safe. */
@NullMarked
final class TableResource
{
    private static final String KEY_PATH = "/v1/tables/{table}/{key}";
    private static final int MAX_CACHED_TABLES = 1_024;

    /** The gateway never modifies a value, so the node may cache it instead of copying it for each read. */
    private static final Codec<byte[]> SHARED_BYTES = Codec.ofImmutable(bytes -> bytes, bytes -> bytes);

    private final Map<String, Table<byte[]>> tables = new ConcurrentHashMap<>();
    private final EphemeralEntries ephemeralEntries = new EphemeralEntries();
    private final Hearsay node;
    private final InitialSync sync;

    TableResource(final Hearsay node, final InitialSync sync)
    {
        this.node = node;
        this.sync = sync;
    }

    List<Route> routes()
    {
        return List.of(
            Route.of(HttpMethod.GET, KEY_PATH, this::get),
            Route.of(HttpMethod.HEAD, KEY_PATH, this::get),
            Route.of(HttpMethod.PUT, KEY_PATH, this::put, "ttl", "ephemeral").withBody(SharedTable.MAX_VALUE_LENGTH),
            Route.of(HttpMethod.DELETE, KEY_PATH, this::delete),
            Route.of(HttpMethod.GET, "/v1/tables/{table}", this::select, "prefix", "key", "watch"));
    }

    private Table<byte[]> table(final Request request)
    {
        final Table<byte[]> cached = tables.get(request.name());
        if (cached != null)
        {
            return cached;
        }
        if (tables.size() >= MAX_CACHED_TABLES)
        {
            tables.clear();
        }
        return tables.computeIfAbsent(request.name(), name -> node.table(name, SHARED_BYTES));
    }

    private void get(final Request request, final Exchange exchange)
    {
        final Table<byte[]> table = table(request);
        sync.runAfter(exchange, () ->
        {
            final byte[] value = table.get(request.key());
            if (value == null)
            {
                throw new Problem(Problem.Type.NOT_FOUND, "The table has no such key.");
            }
            exchange.respond(HttpResponseStatus.OK, Exchange.BYTES, value);
        });
    }

    private void put(final Request request, final Exchange exchange)
    {
        final Table<byte[]> table = table(request);
        final Duration ttl = request.duration("ttl");
        final byte[] value = exchange.body().take();
        if (!request.flag("ephemeral"))
        {
            exchange.confirm(
                () -> ttl == null ? table.put(request.key(), value) : table.put(request.key(), value, ttl));
        }
        else if (ttl == null)
        {
            sync.requireEngineDuring(exchange);
            ephemeralEntries.hold(table, request.key(), value, exchange);
        }
        else
        {
            throw Problem.invalid("An ephemeral entry cannot have a time to live. Remove one of the parameters.");
        }
    }

    private void delete(final Request request, final Exchange exchange)
    {
        final Table<byte[]> table = table(request);
        exchange.confirm(() -> table.remove(request.key()));
    }

    private void select(final Request request, final Exchange exchange)
    {
        final Table<byte[]> table = table(request);
        final List<String> keys = request.all("key");
        final String prefix = Objects.requireNonNullElse(request.text("prefix"), "");
        if (!keys.isEmpty() && !prefix.isEmpty())
        {
            throw Problem.invalid("Select the entries either by prefix or by keys.");
        }

        if (request.flag("watch"))
        {
            sync.requireEngineDuring(exchange);
            TableStream.start(table, prefix, keys, exchange);
            return;
        }
        sync.runAfter(exchange, () -> exchange.await(
            Exchange.WORKERS,
            () -> CompletableFuture.completedFuture(keys.isEmpty() ? table.entries(prefix) : read(table, keys)),
            entries -> list(entries, exchange)));
    }

    private static Map<String, byte[]> read(final Table<byte[]> table, final List<String> keys)
    {
        final Map<String, byte[]> entries = new TreeMap<>();
        keys.forEach(key -> entries.computeIfAbsent(key, table::get));
        return entries;
    }

    private static void list(final Map<String, byte[]> entries, final Exchange exchange)
    {
        exchange.reserve(entries.entrySet().stream()
            .mapToLong(entry -> TableStream.lengthOf(entry.getKey(), entry.getValue())).sum());
        JsonList.send(exchange, entries.entrySet().stream()
            .map(entry -> JsonLines.object("key", entry.getKey(), "value", entry.getValue())).iterator());
    }
}
