package io.hearsay.internal.launch;

import io.hearsay.internal.engine.EngineAgent;
import org.agrona.concurrent.IdleStrategy;

/** Makes the thread that runs an engine sleep until the engine has input or a deadline. */
record BlockingIdleStrategy(EngineAgent agent) implements IdleStrategy
{
    @Override
    public void idle(final int workCount)
    {
        if (workCount <= 0)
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
