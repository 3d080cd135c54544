package io.hearsay.internal.simnet.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/** Records one client's membership events. Checks that joins and departures alternate and precede messages. */
final class MemberHistory
{
    private final List<MemberEvent> events = new ArrayList<>(0);
    private final Long2ObjectHashMap<String> names = new Long2ObjectHashMap<>();
    private final LongHashSet present = new LongHashSet();
    private boolean isInSnapshot;

    List<MemberEvent> events()
    {
        return Collections.unmodifiableList(events);
    }

    String nameAtJoin(final long nodeId)
    {
        return names.get(nodeId);
    }

    void onMessage(final long publisher)
    {
        if (!names.containsKey(publisher))
        {
            throw new AssertionError(
                "A message arrived before the join event of its publisher " + Long.toHexString(publisher));
        }
    }

    void onRecord(final DirectBuffer buffer, final int offset, final int length, final long receivedCount)
    {
        final long id = buffer.getLong(offset + DeliveryDescriptor.MEMBER_ID_OFFSET);
        final int event = buffer.getInt(offset + DeliveryDescriptor.MEMBER_EVENT_OFFSET);
        if (event == DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN || event == DeliveryDescriptor.MEMBER_SNAPSHOT_END)
        {
            isInSnapshot = event == DeliveryDescriptor.MEMBER_SNAPSHOT_BEGIN;
            if (isInSnapshot)
            {
                present.clear();
            }
            return;
        }
        if (isInSnapshot && event != DeliveryDescriptor.MEMBER_JOINED)
        {
            names.putIfAbsent(id, "");
            return;
        }

        final boolean isValid = switch (event)
        {
            case DeliveryDescriptor.MEMBER_JOINED -> present.add(id);
            case DeliveryDescriptor.MEMBER_UPDATED -> present.contains(id);
            case DeliveryDescriptor.MEMBER_EXPIRED -> !present.contains(id) && names.remove(id) != null;
            default -> present.remove(id);
        };
        if (!isValid)
        {
            throw new AssertionError("Unexpected event " + event + " for member " + id + " after " + events);
        }

        if (event == DeliveryDescriptor.MEMBER_JOINED)
        {
            final int entry = DeliveryDescriptor.MEMBER_ENTRY_OFFSET;
            names.putIfAbsent(id, MemberEntry.read(buffer, offset + entry, length - entry).get(MemberEntry.NAME));
        }
        events.add(new MemberEvent(id, event, receivedCount));
    }
}
