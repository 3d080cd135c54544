package io.hearsay.internal.node.file;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.Receipt;
import io.hearsay.Table;
import io.hearsay.internal.host.Host;
import org.jspecify.annotations.NullMarked;

/** Writes one holder's entries of the {@link Catalog}. Only the agent's thread uses this class. */
@NullMarked
final class Announcer
{
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Host host;
    private final Table<byte[]> table;
    private final long holderId;
    private final boolean isGuest;
    private final BooleanSupplier mayWrite;
    private final Map<String, Write> writes = new HashMap<>();

    private record Write(Holding holding, long timeNs, CompletableFuture<Receipt> receipt)
    {
    }

    Announcer(
        final Host host,
        final Table<byte[]> table,
        final long holderId,
        final boolean isGuest,
        final BooleanSupplier mayWrite)
    {
        this.host = host;
        this.table = table;
        this.holderId = holderId;
        this.isGuest = isGuest;
        this.mayWrite = mayWrite;
    }

    /** Returns false if the authorization rules make this node a read-only replica. Thread-safe. */
    boolean mayWrite()
    {
        return mayWrite.getAsBoolean();
    }

    boolean isGuest()
    {
        return isGuest;
    }

    /** Announces that this holder has the store open and is making progress. */
    CompletableFuture<Receipt> announceHolder()
    {
        return table.putEphemeral(Catalog.holderKey(holderId), Catalog.holderValue(isGuest));
    }

    CompletableFuture<Receipt> announce(final Manifest manifest)
    {
        return table.put(Catalog.manifestKey(manifest.name()), manifest.encode());
    }

    /** Deletes a removal from the table. If that overwrites a concurrent put, its holders write it again. */
    void evict(final Manifest removal)
    {
        table.remove(Catalog.manifestKey(removal.name()));
    }

    /** Writes a holding if it has changed. If only its progress has changed, the rate is limited. */
    void announce(final String name, final Holding holding, final long nowNs)
    {
        final Write previous = writes.get(name);
        final Holding old = previous == null ? Holding.NONE : previous.holding;
        final boolean isRecent = previous != null && nowNs - previous.timeNs < PROGRESS_INTERVAL_NS;
        if (!old.equals(isRecent ? holding.withReceivedLength(old.receivedLength()) : holding) && mayWrite())
        {
            writes.put(name, write(name, holding, nowNs));
        }
    }

    private Write write(final String name, final Holding holding, final long nowNs)
    {
        final String key = Catalog.holdingKey(holderId, name);
        return new Write(
            holding, nowNs,
            holding.equals(Holding.NONE) ? table.withdraw(key) : table.putEphemeral(key, holding.encode()));
    }

    /** Repeats the writes that have failed, for example because the table was full. */
    void repeatFailedWrites(final long nowNs)
    {
        writes.values().removeIf(write -> write.holding.equals(Holding.NONE) &&
            write.receipt.state() == Future.State.SUCCESS);
        writes.replaceAll((name, write) ->
            write.receipt.isCompletedExceptionally() && mayWrite() ? write(name, write.holding, nowNs) : write);
    }

    /** Withdraws all ephemeral entries. */
    void withdraw()
    {
        if (mayWrite())
        {
            table.withdraw(Catalog.holderKey(holderId));
            writes.keySet().forEach(name -> table.withdraw(Catalog.holdingKey(holderId, name)));
        }
    }
}
