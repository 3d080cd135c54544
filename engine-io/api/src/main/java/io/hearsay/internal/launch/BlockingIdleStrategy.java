package io.hearsay.internal.launch;

import io.hearsay.internal.engine.EngineAgent;
import org.agrona.concurrent.IdleStrategy;

/**
 * Makes the thread that runs an engine sleep until the engine has input or a deadline.
 *
 * @param maxWorkCount the work count above which the next cycle follows at once. It must be 0 if the thread also runs
 *     other agents. An engine knows when it has finished, so it needs no empty cycle after a few messages.
 */
record BlockingIdleStrategy(EngineAgent agent, int maxWorkCount) implements IdleStrategy
{
    @Override
    public void idle(final int workCount)
    {
        if (workCount <= maxWorkCount)
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        agent.sleep();
    }

    @Override
    public void reset()
    {
    }

    @Override
    public String alias()
    {
        return "blocking";
    }
}
