package io.hearsay.internal.client.delivery;

import io.hearsay.engine.GapHandler;
import io.hearsay.internal.host.Host;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The handlers and the state that the {@link MessageReader}s of a client's successive connections share.
 *
 * @param gapHandler    the application's gap handler, or else the {@link GapReporter}.
 * @param readSequences the sequence numbers that have been read, or null if the client ends with its engine.
 */
@NullMarked
public record DeliveryContext(
    Host host,
    MemberMap members,
    GapHandler gapHandler,
    PointToPointHandler pointToPoint,
    JournalMark mark,
    @Nullable ReadSequences readSequences)
{
}
