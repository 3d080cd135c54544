package io.hearsay.system.api;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.hearsay.HearsayBuilder;
import io.hearsay.NotSyncedException;
import io.hearsay.system.api.PublicApi.Call;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A caller that computes a timeout from a deadline passes zero or less once that deadline has passed. */
class ExpiredTimeoutTest
{
    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE})
    void shouldNeitherWaitNorRejectTheTimeout(final long seconds)
    {
        TestCluster.test(1, cluster ->
        {
            final Samples samples = new Samples(cluster);
            for (final Call call : PublicApi.calls())
            {
                if (call.names().contains("timeout") && call.owner() != HearsayBuilder.class)
                {
                    final long startMs = cluster.clock().millis();
                    invoke(samples, call, seconds);
                    assertEquals(startMs, cluster.clock().millis(), call.toString());
                }
            }
        });
    }

    private static void invoke(final Samples samples, final Call call, final long seconds)
        throws ReflectiveOperationException
    {
        final Object[] arguments = samples.arguments(call);
        final int index = call.names().indexOf("timeout");
        arguments[index] = arguments[index] instanceof Duration ? Duration.ofSeconds(seconds) : Long.valueOf(seconds);
        if (call.names().contains("count"))
        {
            arguments[call.names().indexOf("count")] = 2; // The cluster has only one member.
        }

        try
        {
            if (call.invoke(samples.target(call), arguments) instanceof CompletableFuture<?> future)
            {
                assertTrue(future.isCompletedExceptionally(), call.toString());
            }
        }
        catch (final InvocationTargetException ex)
        {
            assertInstanceOf(NotSyncedException.class, ex.getCause(), call.toString());
        }
    }
}
