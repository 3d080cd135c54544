package io.hearsay.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.hearsay.Hearsay;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the threads of one node in virtual time, counts their wake-ups, and blocks some of them. */
class IdleNodeTest
{
    private static final String ENGINE = "EngineThread";
    private static final String MONITOR = "EngineMonitor";
    private static final String CONDUCTOR = "ConductorLoop";

    @TempDir
    Path directory;

    private final SteppedHost host = new SteppedHost();
    private final List<Hearsay.State> states = new ArrayList<>();
    private Path keyFile;
    private Hearsay node;

    private static final class SteppedHost implements Host
    {
        private final List<Service> services = new ArrayList<>();
        private final Set<String> blocked = new HashSet<>();
        private final Map<String, Integer> wakeUps = new HashMap<>();
        private final long startMs = Host.REAL.time();
        private long nowMs;

        @Override
        public long nanoTime()
        {
            return TimeUnit.MILLISECONDS.toNanos(nowMs);
        }

        @Override
        public long time()
        {
            return startMs + nowMs;
        }

        @Override
        public Thread start(final Service service)
        {
            services.add(service);
            return null;
        }

        @Override
        public void pause(final long durationNs)
        {
            nowMs++;
            for (final Service service : List.copyOf(services))
            {
                final String name = service.getClass().getSimpleName();
                if (!blocked.contains(name) && service.idleNs() == 0)
                {
                    wakeUps.merge(name, 1, Integer::sum);
                    run(service);
                }
            }
        }

        private void run(final Service service)
        {
            int work = service.doWork();
            for (int i = 0; i < 10 && work != TERMINATED && (work > 0 || service.idleNs() == 0); i++)
            {
                work = service.doWork();
            }
            if (work == TERMINATED)
            {
                services.remove(service);
            }
        }

        void advanceMs(final int durationMs)
        {
            for (int i = 0; i < durationMs; i++)
            {
                pause(0);
            }
        }
    }

    @BeforeEach
    void start() throws IOException
    {
        keyFile = directory.resolve("cluster.key");
        KeyFile.generate(keyFile);
        Host.CURRENT.set(host);
        node = Hearsay.builder().bind("127.0.0.1:0").keyFile(keyFile).directory(directory.resolve("node"))
            .errorHandler(ignore -> {}).build();
        node.onState(states::add);
        node.start();
        host.advanceMs(10_000);
        host.wakeUps.clear();
        states.clear();
    }

    @AfterEach
    void close()
    {
        host.blocked.clear();
        node.close();
        Host.CURRENT.remove();
    }

    @Test
    void shouldWakeOnlyForSyncsTheCacheLeaseAndOneTimer()
    {
        host.advanceMs(30_000);

        assertTrue(host.wakeUps.get(ENGINE) <= 75, host.wakeUps::toString);
        assertTrue(host.wakeUps.get(MONITOR) <= 40, host.wakeUps::toString);
        assertTrue(host.wakeUps.get(CONDUCTOR) <= 10, host.wakeUps::toString);
    }

    @Test
    void shouldKeepCachesUsable()
    {
        for (int i = 0; i < 1_000; i++)
        {
            host.advanceMs(10);
            assertTrue(Node.of(node).invalidations().isUsable());
        }
    }

    @Test
    void shouldReportAStuckEngine()
    {
        host.blocked.add(ENGINE);
        host.advanceMs(4_200);

        assertEquals(List.of(Hearsay.State.DEGRADED), states);
    }

    @Test
    void shouldReportAStuckEngineWhileTheMonitorIsBlocked()
    {
        host.blocked.addAll(List.of(ENGINE, MONITOR));
        host.advanceMs(6_200);

        assertEquals(List.of(Hearsay.State.DEGRADED), states);
    }

    @Test
    void shouldNoticeADamagedKeyFile() throws IOException
    {
        Files.writeString(keyFile, "not a key");
        host.advanceMs(3_600);

        assertTrue(node.health().toString().contains("Cannot reload the cluster keys"), node.health()::toString);
    }
}
