package io.hearsay.examples.demo;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.internal.core.spi.Warning;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertThrows;

class DemoClusterTest
{
    @Test
    void shouldFailForLossButNotForBackPressure()
    {
        try (DemoCluster cluster = new DemoCluster(TimeUnit.MINUTES.toNanos(1)))
        {
            cluster.onError(new Warning(Warning.Code.LIMITED_BY_CPU, "Publishing is slowed down."));
            idleOnce(cluster);

            cluster.onError(new Warning(Warning.Code.CLIENT_GAP, "Messages were lost."));
            assertThrows(DemoFailure.class, () -> idleOnce(cluster));
        }
    }

    private static void idleOnce(final DemoCluster cluster)
    {
        final AtomicBoolean hasIdled = new AtomicBoolean();
        cluster.await(() -> hasIdled.getAndSet(true), "the cluster did not idle");
    }
}
