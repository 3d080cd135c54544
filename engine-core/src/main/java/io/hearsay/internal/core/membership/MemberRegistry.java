package io.hearsay.internal.core.membership;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.hearsay.internal.core.hash.SecretHash;
import io.hearsay.internal.core.hash.Sha256Digest;
import org.agrona.collections.Long2ObjectHashMap;

import static io.hearsay.internal.core.wire.RangeFlyweight.MEMBER_BUCKET_COUNT;

/**
 * Holds the only map of members, and stores their records independently of the replicated tables.
 * <p>
 * A member is <em>current</em> while this node considers it live, and for <code>peerTimeout</code> after any node last
 * did, unless it has left. All other registered members are <em>former</em> members. The digests cover only current
 * members, so each node can discard former members without tombstones and without agreement.
 */
public final class MemberRegistry
{
    static final int MAX_FORMER_MEMBERS = 1_024;
    static final int MAX_DEPARTED_IDS = 4_096;

    private final Long2ObjectHashMap<KnownMember> memberById = new Long2ObjectHashMap<>();
    private final ArrayList<KnownMember> members = new ArrayList<>();
    private final long[] digests = new long[MEMBER_BUCKET_COUNT];
    private final MessageDigest sha256 = Sha256Digest.create();

    /** The departed members whose records were discarded, oldest first. A peer may still supply their streams. */
    private final Set<Long> departedIds = new LinkedHashSet<>();
    private int currentCount;

    static int bucket(final long nodeId)
    {
        return (int)(nodeId >>> Long.SIZE - Integer.numberOfTrailingZeros(MEMBER_BUCKET_COUNT));
    }

    /** Returns a registered member, or null. */
    KnownMember find(final long id)
    {
        final KnownMember member = findAny(id);
        return member != null && member.isRegistered() ? member : null;
    }

    /** Returns a member that is registered or listed, or null. */
    KnownMember findAny(final long id)
    {
        return memberById.get(SecretHash.mix(id));
    }

    /** Returns the member with an ID. If the member is new, the caller must register it or list it. */
    KnownMember findOrCreate(final long id)
    {
        KnownMember member = findAny(id);
        if (member == null)
        {
            member = new KnownMember(id);
            memberById.put(SecretHash.mix(id), member);
        }
        return member;
    }

    /** Returns the registered members in the order of registration. Callers must not modify the list. */
    List<KnownMember> all()
    {
        return members;
    }

    /** Returns the descriptions by node ID, with those of the current members last. */
    Map<Long, byte[]> descriptions()
    {
        final Map<Long, byte[]> descriptions = new LinkedHashMap<>();
        members.stream().filter(KnownMember::hasRecord).sorted(Comparator.comparing(KnownMember::isCurrent))
            .forEach(member -> descriptions.put(member.id(), member.description()));
        return descriptions;
    }

    public int currentCount()
    {
        return currentCount;
    }

    int formerCount()
    {
        return members.size() - currentCount;
    }

    /** Returns true if a former member has a record. A peer that never sent one is only in the local list. */
    boolean hasHistory()
    {
        for (int i = 0; formerCount() > 0 && i < members.size(); i++)
        {
            if (!members.get(i).isCurrent() && members.get(i).hasRecord())
            {
                return true;
            }
        }
        return false;
    }

    KnownMember register(final long id, final long nowNs, final long aliveNs)
    {
        final KnownMember member = findOrCreate(id);
        member.register(nowNs, aliveNs);
        if (departedIds.remove(id))
        {
            member.markLeft(nowNs);
        }
        members.add(member);
        return member;
    }

    void unregister(final KnownMember member)
    {
        setCurrent(member, false);
        members.remove(member);
        if (member.isMarkedLeft() && departedIds.add(member.id()) && departedIds.size() > MAX_DEPARTED_IDS)
        {
            departedIds.remove(departedIds.iterator().next());
        }
        member.unregister();
        removeIfUnused(member);
    }

    /** Returns true if a member is no longer registered, and its discarded record showed a departure. */
    boolean remembersDeparture(final long id)
    {
        return departedIds.contains(id);
    }

    void removeIfUnused(final KnownMember member)
    {
        if (!member.isRegistered() && !member.isListed())
        {
            memberById.remove(SecretHash.mix(member.id()));
        }
    }

    /** Replaces a member's record if the given record is newer, and returns true if it did. */
    boolean merge(final KnownMember member, final long version, final byte[] description)
    {
        if (version < member.version() || version == member.version() &&
            Arrays.compareUnsigned(description, member.description()) <= 0)
        {
            return false;
        }

        final boolean isCurrent = member.isCurrent();
        setCurrent(member, false);
        sha256.update(ByteBuffer.allocate(2 * Long.BYTES).putLong(member.id()).putLong(version).flip());
        member.update(version, description, ByteBuffer.wrap(sha256.digest(description)).getLong());
        setCurrent(member, isCurrent);
        return true;
    }

    void setCurrent(final KnownMember member, final boolean isCurrent)
    {
        if (isCurrent != member.isCurrent())
        {
            member.isCurrent(isCurrent);
            digests[bucket(member.id())] ^= member.digest();
            currentCount += isCurrent ? 1 : -1;
        }
    }

    long digest(final int bucket)
    {
        return digests[bucket];
    }

    long digest()
    {
        long total = 0;
        for (final long digest : digests)
        {
            total ^= digest;
        }
        return total;
    }

    /** Returns the former member that is least likely to return. There must be at least one former member. */
    KnownMember leastValuable()
    {
        return members.stream().filter(member -> !member.isCurrent())
            .min(Comparator.comparing(KnownMember::isMarkedLeft).reversed().thenComparing(KnownMember::aliveNs))
            .orElseThrow();
    }
}
