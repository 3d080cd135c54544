package io.hearsay.system.faults;

import java.time.Duration;
import java.util.Random;
import java.util.function.BooleanSupplier;

import io.hearsay.Hearsay;
import io.hearsay.Role;

import static java.time.Duration.ofMillis;

/** The part of the {@link Workload} that is a candidate for a role. It records the events of a {@link RoleHistory}. */
final class RoleWorkload
{
    private static final Duration SAMPLE_INTERVAL = ofMillis(10);

    /** Under load, a holder resigns after 15 s on average. */
    private static final int SAMPLES_PER_RESIGNATION = 1_500;

    private final Hearsay hearsay;
    private final EventLog log;
    private final Role role;

    RoleWorkload(final Hearsay hearsay, final EventLog log)
    {
        this.hearsay = hearsay;
        this.log = log;
        role = hearsay.role("leader");
        role.onChange(_ -> sample());
    }

    /** Samples the role until the process ends, which includes the time in which its node closes. */
    void run(final Random random, final BooleanSupplier isLoaded)
    {
        boolean hasJoined = false;
        while (true)
        {
            if (sample() && isLoaded.getAsBoolean() && random.nextInt(SAMPLES_PER_RESIGNATION) == 0)
            {
                role.resign();
            }
            if (!hasJoined && hearsay.members().size() > Deployment.SIZE / 2)
            {
                hasJoined = true;
                log.add(EventLog.Type.MAJORITY_LISTED);
            }
            RealTime.pass(SAMPLE_INTERVAL);
        }
    }

    /** Returns the term of the holder that this candidate knows, or 0. */
    long holderTerm()
    {
        return role.state().term();
    }

    void recordState(final String checkpoint)
    {
        final Role.State state = role.state();
        log.add(EventLog.Type.ROLE_STATE, checkpoint, state.term(), state.isHeld());
    }

    /** The process can pause at any point, so a sample has a time before the query and a time after it. */
    private boolean sample()
    {
        final long term = role.term();
        final long beforeNs = RealTime.nowNs();
        final boolean isHeld = role.isHeld() && role.term() == term;
        if (isHeld)
        {
            log.add(EventLog.Type.ROLE_HELD, term, beforeNs);
        }
        return isHeld;
    }
}
