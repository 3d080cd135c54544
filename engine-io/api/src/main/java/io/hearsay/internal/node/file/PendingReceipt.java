package io.hearsay.internal.node.file;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.hearsay.Member;
import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.internal.node.file.Catalog.Holder;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A put or removal that waits until every holder has applied it, or has failed to. */
@NullMarked
record PendingReceipt(Manifest manifest, long startNs, CompletableFuture<Receipt> future)
{
    private static final long STALL_NS = TimeUnit.MINUTES.toNanos(1);

    /** The result of a receipt, which is a success if there is no failure. */
    record Outcome(int memberCount, @Nullable NotConfirmedException failure) implements Receipt
    {
        @Override
        public String toString()
        {
            return "confirmed by " + memberCount + (memberCount == 1 ? " member" : " members");
        }
    }

    /**
     * Returns the result, or null while some holder is still making progress.
     *
     * @param highest the highest version of the file. If it is a removal, no holder will get this version any more.
     */
    @Nullable Outcome outcome(final StoreContext store, final Manifest highest, final long nowNs)
    {
        final Manifest awaited = highest.isRemoval() ? highest : manifest;
        final Set<Long> nodeIds = new HashSet<>();
        final List<String> failures = new ArrayList<>();
        boolean hasSelf = false;
        for (final Holder holder : store.catalog().holders())
        {
            hasSelf |= holder.id() == store.holderId();
            final Holding holding = store.catalog().holding(holder, manifest.name());
            if (holder.isGuest())
            {
                continue;
            }
            if (holding.hasApplied(awaited))
            {
                nodeIds.add(holder.nodeId());
            }
            else if (!holding.problemWith(awaited).isEmpty())
            {
                failures.add(nameOf(store, holder) + ": " + holding.problem());
            }
            else if (Math.min(nowNs - startNs, nowNs - holder.changedNs()) >= STALL_NS)
            {
                failures.add(nameOf(store, holder) + ": It has made no progress for a minute. Check its disk and log.");
            }
            else
            {
                return null;
            }
        }
        if (!hasSelf && nowNs - startNs < STALL_NS)
        {
            return null; // The catalog is outdated, for example because the engine is restarting.
        }
        if (failures.isEmpty() && (nodeIds.isEmpty() || !hasSelf))
        {
            failures.add(hasSelf ? "No member has the store open." : "This node has lost its engine.");
        }
        return new Outcome(nodeIds.size(), failures.isEmpty() ? null : notConfirmed(store, String.join(" ", failures)));
    }

    NotConfirmedException notConfirmed(final StoreContext store, final String reason)
    {
        return new NotConfirmedException("The " + (manifest.isRemoval() ? "removal" : "new version") + " of the " +
            store.describe(manifest.name()) + " was not confirmed. " + reason);
    }

    private static String nameOf(final StoreContext store, final Holder holder)
    {
        final Member member = store.members().get(holder.nodeId());
        return "Member " + (member == null ? HexFormat.of().toHexDigits(holder.nodeId()) : member.name());
    }
}
