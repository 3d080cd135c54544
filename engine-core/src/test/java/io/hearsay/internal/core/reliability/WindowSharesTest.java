package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.AckState;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class WindowSharesTest
{
    private static final int SPACE = 1_000_000;

    private final WindowShares shares = new WindowShares();
    private final AckState near = new AckState();
    private final AckState far = new AckState();
    private long nowNs = CycleClock.START_NS;

    @Test
    void shouldGiveAllSpaceToOnlySender()
    {
        shares.onData(near, 1_000, MS_NS, nowNs);

        assertEquals(SPACE, shares.share(near, SPACE));
    }

    @Test
    void shouldDivideHalfOfSpaceByBytesInFlight()
    {
        shares.onData(near, 10_000, MS_NS, nowNs);
        shares.onData(far, 1_000, 30 * MS_NS, nowNs);

        assertEquals(SPACE / 4 + SPACE / 8, shares.share(near, SPACE));
        assertEquals(SPACE / 4 + SPACE * 3 / 8, shares.share(far, SPACE));
    }

    @Test
    void shouldConvergeToEqualSharesIfBothSendersFillTheirWindows()
    {
        shares.onData(near, 100 * SPACE, MS_NS, nowNs);
        for (int period = 0; period < 30; period++)
        {
            final int nearWindow = shares.share(near, SPACE);
            final int farWindow = shares.share(far, SPACE);
            nowNs += WindowShares.PERIOD_NS;
            shares.onData(near, 100 * nearWindow, WindowShares.PERIOD_NS / 100, nowNs);
            shares.onData(far, farWindow, WindowShares.PERIOD_NS, nowNs);

            assertEquals(SPACE, shares.share(near, SPACE) + shares.share(far, SPACE), 2);
        }

        assertEquals(SPACE / 2, shares.share(far, SPACE), SPACE / 100);
    }

    @Test
    void shouldOfferAllSpaceToAnyPeerAfterSendersStop()
    {
        shares.onData(near, 1_000, MS_NS, nowNs);
        shares.onData(far, 1_000, MS_NS, nowNs);
        shares.advance(nowNs + WindowShares.PERIOD_NS);
        assertEquals(SPACE / 2, shares.share(far, SPACE));

        shares.advance(nowNs + 2 * WindowShares.PERIOD_NS);

        assertEquals(SPACE, shares.share(far, SPACE));
    }

    @Test
    void shouldCloseWindowOnlyIfNoSpaceIsLeft()
    {
        shares.onData(near, SPACE, MS_NS, nowNs);
        shares.onData(far, 1, MS_NS, nowNs);

        assertEquals(1, shares.share(far, 1));
        assertEquals(0, shares.share(far, 0));
    }
}
