package io.hearsay.internal.keys;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;

import io.hearsay.internal.core.counters.ConditionGroup;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.crypto.protection.PreparedKey;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AtomicBuffer;

/**
 * Keeps a keyring equal to its {@link KeyFiles}. The caller of {@link #poll} reads the files and prepares the keys,
 * and the agent thread installs them at its next heartbeat.
 * <p>
 * New keys are accepted if they include the current sending key, or if this node already accepts the first of them. A
 * node can therefore miss any one step of a rotation. A file that meets neither condition would disconnect the node.
 */
public final class KeyRotation implements AutoCloseable
{
    private final Keyring keyring;
    private final KeyFiles files;
    private final KeyTable table;
    private final Conditions conditions;
    private final ConditionGroup readFailure;
    /** The verdict on the latest keys. It outlasts a failed read, because unchanged passphrases yield no keys. */
    private final ConditionGroup refusal;
    private final AtomicReference<List<PreparedKey>> pending = new AtomicReference<>(List.of());
    private IntConsumer keyListener = keyId -> {};
    private volatile boolean isClosed;

    /** Writes the initial {@link KeyTable}. The caller remains responsible for closing the keyring. */
    public KeyRotation(
        final Keyring keyring, final KeyFiles files, final AtomicBuffer tableBuffer, final Conditions conditions)
    {
        this.keyring = keyring;
        this.files = files;
        this.conditions = conditions;
        readFailure = new ConditionGroup(conditions);
        refusal = new ConditionGroup(conditions);
        table = new KeyTable(tableBuffer);
        table.write(keyring);
    }

    /** Sets a receiver of installed key IDs. It runs on the agent thread, which must not have started. */
    public void keyListener(final IntConsumer listener)
    {
        keyListener = listener;
    }

    /** Reports on the initial keys. It must precede the first {@link #poll}. */
    public void start()
    {
        if (!files.isEmpty())
        {
            files.reportGuessable(conditions);
            keyring.entries(); // The first call takes milliseconds to link, which must not delay a duty cycle.
        }
    }

    /**
     * Installs the keys that have been read, and updates the {@link KeyTable}. Called on the agent thread.
     *
     * @param isAlone true if the node has never reached a member, so that no keys can disconnect it.
     */
    public void onHeartbeat(final boolean isAlone)
    {
        final List<PreparedKey> keys = pending.getAndSet(List.of());
        if (!keys.isEmpty())
        {
            try
            {
                if (isAlone)
                {
                    keyring.addKey(keys.get(0));
                }
                install(keys);
                refusal.clear();
            }
            catch (final IllegalArgumentException ex)
            {
                refusal.replace(List.of(KeyFiles.failure(files + ": " + ex.getMessage())));
            }
            finally
            {
                CloseHelper.closeAll(keys);
            }
        }
        table.write(keyring);
    }

    /** Returns true while the files are unreadable or their latest keys were refused. Called on the agent thread. */
    public boolean isRefused()
    {
        return !readFailure.isEmpty() || !refusal.isEmpty();
    }

    /** Stops watching, and zeroes the keys that have not been installed. Idempotent. */
    @Override
    public void close()
    {
        isClosed = true;
        discardPending();
    }

    /**
     * Reads the files if they have changed and then stayed the same between two calls. This method blocks.
     *
     * @return true if a change is in progress, so that the next call should follow soon.
     */
    public boolean poll(final long nowNs)
    {
        if (isClosed || files.isEmpty())
        {
            return false;
        }

        try
        {
            files.poll(nowNs, this::onKeys, this::onReadFailed);
        }
        catch (final Throwable ex)
        {
            final Warning failure = KeyFiles.failure(files + ": " + ex.getClass().getName());
            failure.initCause(ex);
            onReadFailed(failure);
        }

        return files.isChanging();
    }

    private void onKeys(final List<ClusterKey> keys)
    {
        try
        {
            if (!keys.isEmpty())
            {
                CloseHelper.closeAll(pending.getAndSet(keys.stream().map(PreparedKey::new).toList()));
                files.reportGuessable(conditions);
            }
        }
        finally
        {
            keys.forEach(ClusterKey::close);
        }
        readFailure.clear();
        if (isClosed)
        {
            discardPending();
        }
    }

    private void onReadFailed(final Warning failure)
    {
        if (!isClosed)
        {
            readFailure.replace(List.of(failure));
        }
    }

    private void discardPending()
    {
        CloseHelper.closeAll(pending.getAndSet(List.of()));
    }

    /** Uses no lambdas or streams, because the agent thread would have to link them. */
    private void install(final List<PreparedKey> keys)
    {
        final int sendingId = keys.get(0).id();
        final Set<Integer> unlisted = new LinkedHashSet<>();
        for (final KeyringEntry entry : keyring.entries())
        {
            unlisted.add(entry.keyId());
        }
        if (unlisted.contains(sendingId))
        {
            keyring.addKey(keys.get(0)); // This rejects a different key with the same ID.
            keyring.useKey(sendingId);
        }

        for (final PreparedKey key : keys)
        {
            unlisted.remove(key.id());
        }
        for (final KeyringEntry entry : keyring.entries())
        {
            if (entry.isSending() && unlisted.contains(entry.keyId()))
            {
                throw new IllegalArgumentException(
                    "Key " + ClusterKey.format(entry.keyId()) + " is used for sending, but is no longer listed, and " +
                    "the first key is new to this node. List both keys until all nodes have loaded the new key.");
            }
        }

        // Remove keys first, because the keyring may be full.
        for (final int keyId : unlisted)
        {
            keyring.removeKey(keyId);
        }
        for (final PreparedKey key : keys)
        {
            keyring.addKey(key);
            keyListener.accept(key.id());
        }
        keyring.useKey(sendingId);
    }
}
