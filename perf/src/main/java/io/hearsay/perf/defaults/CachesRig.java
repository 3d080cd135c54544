package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import org.jspecify.annotations.NullMarked;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/**
 * Compares the hits of the Spring starter's caches with those of Spring's Caffeine caches, and the evictions from a
 * large cache with those from a small one, as a {@link Contest}. <code>perf/README.md</code> describes the rows.
 * <p>
 * The <code>sizes</code> are the numbers of cached values, by default 1,024 for hits and 500,000 for evictions. The
 * option <code>keys</code> (short) lists {@link KeyPattern}s.
 */
@NullMarked
public final class CachesRig implements Rig
{
    private static final List<String> HITS = List.of("get", "cacheable");
    private static final int MAX_EVICTION_REHEARSALS = 40;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        try (Contest contest = new Contest(options, results, List.of("get", "cacheable", "evict")))
        {
            for (final String keys : options.texts("keys", "short"))
            {
                for (final Size size : contest.selected(HITS).isEmpty() ? List.<Size>of() : Size.of(options, "1024"))
                {
                    measureHits(contest, size.count(), keys);
                }
                for (final Size size : contest.isSelected("evict") ? Size.of(options, "500000") : List.<Size>of())
                {
                    measureEvictions(contest, size.count(), keys);
                }
            }
        }
    }

    private static void measureHits(final Contest contest, final int count, final String keys) throws IOException
    {
        try (Contest.Clusters clusters = contest.start(contest.contenders("caffeine"), 1))
        {
            clusters.forEach(cluster -> cluster.call(0, "open-cache " + count + " " + keys));
            for (final String row : contest.selected(HITS))
            {
                contest.measure(clusters, name(row, count, keys), Figure.NANOS, "cache " + row);
            }
        }
    }

    private static void measureEvictions(final Contest contest, final int count, final String keys) throws IOException
    {
        for (final Contender contender : contest.contenders())
        {
            try (ProcessCluster cluster = contender.start(2))
            {
                cluster.call(0, "open-cache " + count + " " + keys);
                cluster.call(1, "open-cache " + count + " " + keys);
                final List<String> caches = List.of(CacheOperations.LARGE, CacheOperations.SMALL);
                Contest.rehearse(
                    cluster, MAX_EVICTION_REHEARSALS, _ -> Contest.alternate(caches, 2, name -> evict(cluster, name)));
                final String row = name("evict", count, keys) + ", " + contender.label();
                contest.inSlices(caches, name -> contest.add(row, Figure.NANOS, name, evict(cluster, name)));
            }
        }
    }

    /** Returns the nanoseconds per key until the second node has evicted all keys. */
    private static double evict(final ProcessCluster cluster, final String cache) throws IOException
    {
        cluster.call(1, "cache refill " + cache);
        final double count = cluster.number(0, "cache refill " + cache);
        final long startNs = Long.parseLong(cluster.call(0, "cache evict " + cache));
        return (Long.parseLong(cluster.call(1, "cache await " + cache)) - startNs) / count;
    }

    private static String name(final String row, final int count, final String keys)
    {
        return row + ", " + count + " cached, " + keys + " keys";
    }
}
