package io.hearsay.internal.host;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.Expect;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.II_Result;

/** A completion is handed to a waiting thread just as that thread gives up. */
@JCStressTest
@Outcome(id = "1, 0", expect = Expect.ACCEPTABLE, desc = "the node has completed the future")
@Outcome(id = "0, 1", expect = Expect.ACCEPTABLE, desc = "the waiter has completed the future")
@Outcome(expect = Expect.FORBIDDEN, desc = "the completion was lost or repeated")
@State
public class HandoverStress
{
    private final HandoverFuture<Boolean> future = new HandoverFuture<>();
    private int handedOverCount;

    @Actor
    public void node(final II_Result result)
    {
        if (!future.tryHandOver(this::completeAsWaiter))
        {
            result.r1 = 1;
            future.complete(true);
        }
    }

    @Actor
    public void waiter()
    {
        try
        {
            future.get(0, TimeUnit.NANOSECONDS);
        }
        catch (final TimeoutException | InterruptedException | ExecutionException ignore)
        {
            // The arbiter judges the outcome.
        }
    }

    @Arbiter
    public void check(final II_Result result)
    {
        result.r2 = handedOverCount;
    }

    private void completeAsWaiter()
    {
        handedOverCount++;
        future.complete(true);
    }
}
