package io.hearsay.perf.coordination;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import io.hearsay.Counters;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Role;
import io.hearsay.perf.rig.ChildJvm;
import org.jspecify.annotations.NullMarked;

/** The main class of a node with default options, which a {@link CoordinationRig} controls. */
@NullMarked
final class CoordinationNode
{
    static final long WINDOW_MS = 10_000;
    static final int LIMIT = 1_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int CALLS_PER_SLICE = 2_000_000;

    private final Hearsay node;
    /** Has the times at which this node's listener has learned that it holds the role. */
    private final BlockingQueue<Long> takeovers = new LinkedBlockingQueue<>();
    private final Map<String, LongAdder> adders = new ConcurrentHashMap<>();
    private final Counters counters;
    private String[] keys = {};
    private Role role;
    private Thread load = new Thread();
    private int admittedCount;

    private CoordinationNode(final Hearsay node)
    {
        this.node = node;
        counters = node.counters("add", Duration.ofDays(1));
        role = stand();
    }

    /** Runs a node. The arguments are its directory, and the address of its seed unless it is the first node. */
    public static void main(final String[] args) throws IOException
    {
        final HearsayBuilder builder =
            Hearsay.builder().bind("127.0.0.1:0").key(new byte[32]).directory(Path.of(args[0]));
        try (Hearsay node = (args.length > 1 ? builder.discovery(args[1]) : builder).build().start())
        {
            ChildJvm.serve(new CoordinationNode(node)::respond);
        }
    }

    private String respond(final String line)
    {
        final String[] words = line.split(" ");
        final long startNs = System.nanoTime();
        try
        {
            return String.valueOf(switch (words[0])
            {
                case "address" -> node.self().address();
                case "await-holder" -> awaitHolder();
                case "await-takeover" -> takeovers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                case "close-role" -> after(role::close, startNs);
                case "close-node" -> after(node::close, startNs);
                case "stand" -> after(() -> role = stand(), startNs);
                case "keys" -> after(() -> createKeys(Integer.parseInt(words[1])), startNs);
                case "add" -> nanosPerCall(addToCounters(), startNs);
                case "add-baseline" -> nanosPerCall(addToAdders(), startNs);
                case "is-held" -> nanosPerCall(countHeld(), startNs);
                case "start-load" -> after(() -> startLoad(Long.parseLong(words[1])), startNs);
                case "await-load" -> load.join(TIMEOUT) ? admittedCount : -1;
                default -> throw new IllegalArgumentException("Unknown request: " + line);
            });
        }
        catch (final InterruptedException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static long after(final Runnable action, final long result)
    {
        action.run();
        return result;
    }

    private Role stand()
    {
        final Role candidate = node.role("feed");
        candidate.onChange(state ->
        {
            if (state.isHeld())
            {
                takeovers.add(System.nanoTime());
            }
        });
        return candidate;
    }

    private long awaitHolder()
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (role.holder().isEmpty() || node.state() != Hearsay.State.RUNNING)
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IllegalStateException("The role has no holder. " + node.health());
            }
            LockSupport.parkNanos(1_000_000);
        }
        return role.state().term();
    }

    private void createKeys(final int count)
    {
        keys = IntStream.range(0, count).mapToObj(i -> "user-" + i).toArray(String[]::new);
    }

    private static double nanosPerCall(final long checksum, final long startNs)
    {
        if (checksum < CALLS_PER_SLICE)
        {
            throw new IllegalStateException("The calls have returned wrong results.");
        }
        return (double)(System.nanoTime() - startNs) / CALLS_PER_SLICE;
    }

    private long addToCounters()
    {
        long checksum = 0;
        for (int i = 0, key = 0; i < CALLS_PER_SLICE; i++, key = key + 1 == keys.length ? 0 : key + 1)
        {
            checksum += counters.add(keys[key], 1);
        }
        return checksum;
    }

    /** Does less than a rate limiter would, because it does not read the totals. */
    private long addToAdders()
    {
        for (int i = 0, key = 0; i < CALLS_PER_SLICE; i++, key = key + 1 == keys.length ? 0 : key + 1)
        {
            adders.computeIfAbsent(keys[key], _ -> new LongAdder()).add(1);
        }
        return CALLS_PER_SLICE;
    }

    private long countHeld()
    {
        long count = 0;
        for (int i = 0; i < CALLS_PER_SLICE; i++)
        {
            count += role.isHeld() ? 1 : 0;
        }
        return count;
    }

    /** Offers as many evenly spaced requests as the whole limit, in the window that starts at the given time. */
    private void startLoad(final long startMs)
    {
        final Counters hits = node.counters("hits", Duration.ofMillis(WINDOW_MS));
        admittedCount = 0;
        load = Thread.ofPlatform().start(() ->
        {
            for (int i = 0; i < LIMIT; i++)
            {
                final long dueMs = startMs + i * WINDOW_MS / LIMIT;
                while (System.currentTimeMillis() < dueMs)
                {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(dueMs - System.currentTimeMillis()));
                }
                if (System.currentTimeMillis() < startMs + WINDOW_MS - 1 && hits.add("alice", 1) <= LIMIT)
                {
                    admittedCount++;
                }
            }
        });
    }
}
