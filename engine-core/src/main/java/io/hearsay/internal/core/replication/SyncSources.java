package io.hearsay.internal.core.replication;

import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.security.Authorization;
import io.hearsay.internal.core.wire.MemberEntry;

/** Decides which peers may be the source of a sync session, which can store and delete any key. */
public record SyncSources(
    LocalNode localNode, Authorization authorization, LongFunction<MemberEntry> entries, BooleanSupplier isAdmitting)
{
    boolean contains(final long nodeId)
    {
        return authorization.writesTables(nodeId) && !entries.apply(nodeId).get(MemberEntry.TABLES).equals("none");
    }

    boolean isPartial(final long nodeId)
    {
        return entries.apply(nodeId).hasPartialTables();
    }

    /** Returns true if this node is no source itself, and knows that a writer may not write tables. */
    boolean isDenied(final long writerId)
    {
        return isReadOnlyReplica() && authorization.isKnown(writerId) && !authorization.writesTables(writerId);
    }

    /** Returns true if the rules let some identities write tables, but not this node's. */
    boolean isReadOnlyReplica()
    {
        return authorization.hasTableWriters() && !authorization.writesTables(localNode.id());
    }
}
