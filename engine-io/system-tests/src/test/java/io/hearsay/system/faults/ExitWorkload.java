package io.hearsay.system.faults;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Member;
import io.hearsay.Table;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/** A node that is configured by system properties, and does only what the commands on its standard input request. */
final class ExitWorkload
{
    /** The system property with the directory of the engine to attach to. */
    static final String ATTACH = "workload.attach";

    private static final String KEY = "key";

    private final Hearsay hearsay;
    private final Table<String> table;
    private final NearCache<String, String> cache;
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile String valueWhenReady;
    private volatile boolean isLoaded;
    private volatile long lastHitNs;

    private ExitWorkload()
    {
        final HearsayBuilder builder = Hearsay.builder();
        final String engine = System.getProperty(ATTACH);
        hearsay = (engine == null ? builder : builder.attach(Path.of(engine))).build();
        table = hearsay.table("values");
        cache = NearCache.create(hearsay, "rows", Caffeine.newBuilder());
        hearsay.onMember((event, member) ->
        {
            if (event == Member.Event.FAILED)
            {
                failures.add(member.name());
            }
        });
        hearsay.onState(state ->
        {
            if (state == Hearsay.State.RUNNING && valueWhenReady == null)
            {
                valueWhenReady = String.valueOf(table.get(KEY));
            }
        });
    }

    public static void main(final String[] args)
    {
        final ExitWorkload workload = new ExitWorkload();
        workload.hearsay.start();
        System.out.println(workload.hearsay.self().address());
        startThread(workload::generateLoad);
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines()
            .forEach(line -> System.out.println(workload.execute(line)));
        workload.hearsay.close();
    }

    private Object execute(final String command)
    {
        return switch (command)
        {
            case "state" -> hearsay.state() + " " + hearsay.members().size();
            case "members" -> hearsay.members().size();
            case "failures" -> failures;
            case "watched" -> GossipEngine.of(hearsay).counter("watched-peers");
            case "put" -> table.put(KEY, "value").join().memberCount() + " " + RealTime.nowNs();
            case "value when ready" -> valueWhenReady == null ? "not ready" : valueWhenReady;
            case "busy", "idle" -> isLoaded = "busy".equals(command);
            case "cache" ->
            {
                cache.get(KEY, key -> "value");
                yield cache.getIfPresent(KEY) != null;
            }
            case "read" -> startThread(this::readWhileCached);
            case "last hit" -> lastHitNs;
            case "invalidate" ->
            {
                cache.invalidate(KEY);
                yield cache.awaitInvalidations(ofSeconds(60)) ? RealTime.nowNs() : "unconfirmed";
            }
            default -> throw new IllegalArgumentException("Unknown command " + command + ".");
        };
    }

    private void generateLoad()
    {
        while (true)
        {
            if (isLoaded)
            {
                hearsay.topic("load").publish("message");
            }
            RealTime.pass(ofMillis(10));
        }
    }

    /** Records the start of the latest read that has found the cached value. */
    private void readWhileCached()
    {
        for (long startNs = RealTime.nowNs(); cache.getIfPresent(KEY) != null; startNs = RealTime.nowNs())
        {
            lastHitNs = startNs;
        }
    }

    private static Thread startThread(final Runnable task)
    {
        final Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
