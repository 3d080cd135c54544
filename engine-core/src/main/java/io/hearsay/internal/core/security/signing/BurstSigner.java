package io.hearsay.internal.core.security.signing;

import java.util.ArrayDeque;
import java.util.Arrays;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.log.RetainedIndex;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.wire.AuthenticatorDescriptor;
import org.agrona.BitUtil;
import org.agrona.collections.LongArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.wire.AuthenticatorDescriptor.HASH_LENGTH;
import static io.hearsay.internal.core.wire.AuthenticatorDescriptor.MAX_BATCHES;

/**
 * Signs this node's broadcasts in the message log. The agent groups the batches into bursts and hashes them, and a
 * background thread signs each burst. Until then, a batch has the flag {@link RecordDescriptor#UNSIGNED} and does not
 * leave the node. Any node that has received a batch can therefore pass it on, even if the publisher has died.
 * <p>
 * A burst is cut when it is full or the background thread is idle, so bursts grow with the load.
 */
public final class BurstSigner implements BroadcastSigner
{
    private static final int MAX_BURSTS = 8;

    /** The minimum interval between partial bursts that are relayed, each of which every member has to verify. */
    private static final long RELAYED_INTERVAL_NS = CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final MessageStore store;
    private final OriginAuthenticator authenticator;
    private final Segments segments = new Segments();

    /** The hashes of a burst, in the order of {@link MerkleHash#buildTree}. */
    private final byte[] tree = new byte[2 * MAX_BATCHES * HASH_LENGTH];

    /** The origin and first sequence number of each batch that is not yet part of a burst. */
    private final LongArrayQueue waitingOrigins = new LongArrayQueue(0L);
    private final LongArrayQueue waitingSequences = new LongArrayQueue(0L);
    private final ArrayDeque<Burst> free = new ArrayDeque<>(MAX_BURSTS);
    private final ArrayDeque<Burst> signing = new ArrayDeque<>(MAX_BURSTS);
    private long startedNs;

    public BurstSigner(final Env env, final MessageStore store, final OriginAuthenticator authenticator)
    {
        clock = env.clock();
        timer = env.timer(TimerId.PUSH).poller(this::pollSignature);
        this.store = store;
        this.authenticator = authenticator;
        for (int i = 0; i < MAX_BURSTS; i++)
        {
            free.add(new Burst());
        }
    }

    @Override
    public int overheadLength()
    {
        return AuthenticatorDescriptor.OVERHEAD;
    }

    /** Queues a batch that has been appended to the log with an empty authenticator. */
    @Override
    public void onBatch(final long origin, final long firstSequence)
    {
        waitingOrigins.addLong(origin);
        waitingSequences.addLong(firstSequence);
    }

    /** Starts the bursts that are due, copies finished signatures to the log, and returns the work count. */
    @Override
    public int onCycle(final boolean isRelaying)
    {
        int work = 0;
        while (!free.isEmpty() && (waitingOrigins.size() >= MAX_BATCHES || isPartialBurstDue(isRelaying)))
        {
            authenticator.execute(cut());
            work++;
        }
        while (!signing.isEmpty() && signing.peek().isSigned)
        {
            final Burst burst = signing.poll();
            putSignature(burst, burst.signature);
            free.add(burst);
            timer.wake(); // The next burst may be due.
            work++;
        }

        return work;
    }

    private void pollSignature()
    {
        if (!signing.isEmpty())
        {
            timer.arm(signing.peek().isSigned ? clock.nowNs() : clock.retryNs());
        }
    }

    /** Signs all remaining batches on the calling thread, so that a closing node can journal them. */
    @Override
    public void close()
    {
        final byte[] signature = new byte[OriginAuthenticator.SIGNATURE_LENGTH];
        while (!signing.isEmpty() || !waitingOrigins.isEmpty())
        {
            if (signing.isEmpty())
            {
                free.addFirst(new Burst()); // The background thread may still be using the other bursts.
                cut();
            }
            final Burst burst = signing.poll();
            burst.sign(signature);
            putSignature(burst, signature);
        }
    }

    private boolean isPartialBurstDue(final boolean isRelaying)
    {
        return signing.isEmpty() && !waitingOrigins.isEmpty() &&
            timer.await(startedNs + (isRelaying ? RELAYED_INTERVAL_NS : 0));
    }

    /** Forms a burst from the waiting batches of one origin, and writes each batch's path to the log. */
    private Burst cut()
    {
        final Burst burst = free.poll();
        burst.origin = waitingOrigins.peekLong();
        burst.count = 0;
        while (burst.count < MAX_BATCHES && waitingOrigins.peekLong() == burst.origin)
        {
            waitingOrigins.pollLong();
            burst.sequences[burst.count++] = waitingSequences.pollLong();
        }

        final int width = BitUtil.findNextPositivePowerOfTwo(burst.count);
        buildTree(burst, width);
        for (int i = 0; i < burst.count; i++)
        {
            putPath(find(burst, i), width, i);
        }
        MerkleHash.putSigned(burst.signed, burst.origin, tree, HASH_LENGTH);
        burst.signer = authenticator.signer(burst.origin);
        burst.isSigned = false;
        signing.add(burst);
        startedNs = clock.nowNs();

        return burst;
    }

    private void buildTree(final Burst burst, final int width)
    {
        Arrays.fill(tree, width * HASH_LENGTH, 2 * width * HASH_LENGTH, (byte)0);
        for (int i = 0; i < burst.count; i++)
        {
            final int record = find(burst, i);
            if (record >= 0)
            {
                segments.root(
                    store.log().buffer(), record + RecordDescriptor.BODY_OFFSET, tree, (width + i) * HASH_LENGTH);
            }
        }
        segments.hash.buildTree(burst.origin, tree, width);
    }

    private void putPath(final int record, final int width, final int index)
    {
        if (record >= 0)
        {
            MerkleHash.putPath(store.log().buffer(), authenticatorOf(record), tree, width, index);
        }
    }

    private void putSignature(final Burst burst, final byte[] signature)
    {
        final UnsafeBuffer buffer = store.log().buffer();
        for (int i = 0; i < burst.count; i++)
        {
            final int record = find(burst, i);
            if (record >= 0)
            {
                buffer.putBytes(authenticatorOf(record) + AuthenticatorDescriptor.SIGNATURE_OFFSET, signature);
                RecordDescriptor.flags(
                    buffer, record, RecordDescriptor.flags(buffer, record) & ~RecordDescriptor.UNSIGNED);
            }
        }
    }

    /** Returns the log offset of a batch, which can move, or a negative value if the batch has been evicted. */
    private int find(final Burst burst, final int index)
    {
        final Origin origin = store.origins().find(burst.origin);
        return origin == null ? RetainedIndex.NOT_RETAINED : store.index().get(origin.index(), burst.sequences[index]);
    }

    private int authenticatorOf(final int record)
    {
        return record + RecordDescriptor.length(store.log().buffer(), record) - AuthenticatorDescriptor.LENGTH;
    }

    /** The background thread owns {@code signature} from the start of the task until it sets {@code isSigned}. */
    private static final class Burst implements Runnable
    {
        private final long[] sequences = new long[MAX_BATCHES];
        private final UnsafeBuffer signed = new UnsafeBuffer(new byte[MerkleHash.SIGNED_LENGTH]);
        private final byte[] signature = new byte[OriginAuthenticator.SIGNATURE_LENGTH];
        private OriginAuthenticator.Signer signer;
        private long origin;
        private int count;
        private volatile boolean isSigned;

        @Override
        public void run()
        {
            try
            {
                sign(signature);
            }
            finally
            {
                isSigned = true;
            }
        }

        private void sign(final byte[] target)
        {
            // Without a key, the batches are valid only when they come directly from this node.
            if (signer != null)
            {
                signer.sign(signed.byteArray(), target);
            }
        }
    }
}
