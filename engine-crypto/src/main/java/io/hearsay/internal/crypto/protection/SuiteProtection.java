package io.hearsay.internal.crypto.protection;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.PacketCipher;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static io.hearsay.internal.core.options.ProtocolParameters.MAX_CLOCK_SKEW_NS;
import static io.hearsay.internal.core.options.ProtocolParameters.REPLAY_WINDOW;
import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static io.hearsay.internal.core.wire.PacketFlyweight.LABEL_LENGTH;
import static io.hearsay.internal.core.wire.PacketFlyweight.MAX_PACKET_LENGTH;

/**
 * Implements the parts of packet protection that are the same for all ciphers: timestamp checks, replay windows,
 * per-sender keys and rate limits for unknown senders.
 * <p>
 * The cheapest checks on a received packet run first. The only state that an unauthenticated packet can change is the
 * rate limiter for key derivations ({@link DerivationBudget}). This class allocates memory only for a new sender or a
 * new encryption key.
 */
final class SuiteProtection implements Keyring
{
    private static final long NS_PER_US = 1_000;
    private static final long MAX_CLOCK_SKEW_US = MAX_CLOCK_SKEW_NS / NS_PER_US;
    private static final int NONCE_HIGH = 0;

    /**
     * The maximum time by which a known sender's packet timestamps may be ahead of the local clock. This node tracks a
     * limited number of senders, and keeps each sender until its highest timestamp is in the past. If timestamps were
     * unbounded, an attacker with the cluster key could occupy all sender slots permanently.
     */
    private static final long MAX_AHEAD_US = TimeUnit.HOURS.toMicros(1);

    private final SuiteRing ring;
    private final boolean hasReplayWindows;
    private final Sealer sealer;
    private final SenderTable senders;
    private final DerivationBudget derivations = new DerivationBudget();

    private long nowNs;
    private long nowUs;
    private boolean isClosed;

    SuiteProtection(final Settings settings, final SuiteRing ring)
    {
        this(settings, ring, true);
    }

    /**
     * Creates the component that encrypts and authenticates packets.
     *
     * @param hasReplayWindows true to detect replays with a sliding window of packet numbers per sender, or false to
     *     check only timestamps. Windows have a drawback: an attacker who has a sender's key can block that sender by
     *     forging a high packet number.
     */
    SuiteProtection(final Settings settings, final SuiteRing ring, final boolean hasReplayWindows)
    {
        this.hasReplayWindows = hasReplayWindows;
        this.ring = ring;
        sealer = new Sealer(REPLAY_WINDOW);
        final int maxSenders = hasReplayWindows ?
            SenderTable.capacity(settings.getInt(EngineOption.MAX_SENDERS), Runtime.getRuntime().maxMemory()) : 2;
        senders = new SenderTable(maxSenders, REPLAY_WINDOW, MAX_CLOCK_SKEW_NS);
    }

    @Override
    public int algorithm()
    {
        return ring.sending().algorithm().number();
    }

    @Override
    public int overheadLength()
    {
        return ring.sending().algorithm().overheadLength();
    }

    @Override
    public long maxPacketsPerKey()
    {
        return ring.sending().algorithm().maxPacketsPerKey();
    }

    @Override
    public void onCycle(final long nowNs, final long nowUs)
    {
        this.nowNs = nowNs;
        this.nowUs = nowUs;
        derivations.onCycle(nowNs);
        senders.onCycle(nowNs, nowUs);
    }

    @Override
    public boolean hasPendingWork()
    {
        return senders.isSweeping();
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalArgumentException if the sealed packet would be too long.
     * @throws IllegalStateException    if the packet number was already used, or this instance is closed.
     */
    @Override
    public int seal(final MutableDirectBuffer packet, final int offset, final int bodyLength)
    {
        requireOpen();
        final CipherSuite sending = ring.sending();
        final Algorithm algorithm = sending.algorithm();
        if (bodyLength < 0 || bodyLength > MAX_PACKET_LENGTH - BODY_OFFSET - algorithm.overheadLength())
        {
            throw new IllegalArgumentException("A body of " + bodyLength + " bytes does not fit in a packet.");
        }

        final long packetNumber = PacketFlyweight.packetNumber(packet, offset);
        final PacketCipher cipher = sealer.cipher(sending, PacketFlyweight.sender(packet, offset), packetNumber);
        final int length = BODY_OFFSET + algorithm.sealedLength(bodyLength);
        PacketFlyweight.putProtection(packet, offset, algorithm.number(), length, sending.keyId());
        return BODY_OFFSET + cipher.seal(NONCE_HIGH, packetNumber, packet, offset, BODY_OFFSET, bodyLength);
    }

    @Override
    public int open(final MutableDirectBuffer packet, final int offset, final int length, final boolean discovered)
    {
        if (length < BODY_OFFSET || length > MAX_PACKET_LENGTH ||
            PacketFlyweight.size(packet, offset) != length - LABEL_LENGTH)
        {
            return MALFORMED;
        }
        if (isClosed)
        {
            return UNKNOWN_KEY;
        }

        final int keyId = PacketFlyweight.keyId(packet, offset);
        final int algorithm = PacketFlyweight.algorithm(packet, offset);
        final CipherSuite suite = ring.find(keyId, algorithm);
        if (suite == null)
        {
            return ring.hasKey(keyId) ? ALGORITHM_NOT_ACCEPTED : UNKNOWN_KEY;
        }

        return open(suite, packet, offset, length - BODY_OFFSET, discovered);
    }

    @Override
    public String explain(final int code, final DirectBuffer packet, final int offset)
    {
        return switch (code)
        {
            case UNKNOWN_KEY, ALGORITHM_NOT_ACCEPTED ->
                ring.explain(PacketFlyweight.keyId(packet, offset), PacketFlyweight.algorithm(packet, offset));
            case STALE ->
            {
                final long aheadMs = (PacketFlyweight.sentAtUs(packet, offset) - nowUs) / 1_000;
                yield "the sender's clock is " + Math.abs(aheadMs) + " ms " + (aheadMs > 0 ? "ahead of" : "behind") +
                    " the local clock, and the limit is " + MAX_CLOCK_SKEW_US / 1_000 +
                    " ms. Synchronize both clocks with NTP.";
            }
            case SENDERS_FULL -> "the sender table is full. Increase hearsay.maxSenders or the heap size.";
            default -> null;
        };
    }

    @Override
    public void addKey(final PreparedKey key)
    {
        requireOpen();
        ring.addKey(key);
    }

    @Override
    public void useKey(final int keyId)
    {
        requireOpen();
        ring.useKey(keyId);
        sealer.wipe();
    }

    @Override
    public void removeKey(final int keyId)
    {
        requireOpen();
        ring.removeKey(keyId);
        senders.wipeClosedSuites();
    }

    @Override
    public List<KeyringEntry> entries()
    {
        return ring.entries();
    }

    @Override
    public void forEachEntry(final EntryConsumer consumer)
    {
        ring.forEachEntry(consumer);
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            senders.close();
            sealer.wipe();
            ring.close();
        }
    }

    int senderCount()
    {
        return senders.size();
    }

    private int open(
        final CipherSuite suite,
        final MutableDirectBuffer packet,
        final int offset,
        final int sealedLength,
        final boolean discovered)
    {
        if (!suite.algorithm().isSealedLength(sealedLength))
        {
            return MALFORMED;
        }

        final long packetNumber = PacketFlyweight.packetNumber(packet, offset);
        final Sender sender = senders.get(PacketFlyweight.sender(packet, offset));
        final int rejection =
            sender == null ? checkUnknown(packet, offset, discovered) : checkKnown(sender, packet, offset);
        if (rejection < 0)
        {
            return rejection;
        }

        final int epoch = Sender.epoch(packetNumber);
        final PacketCipher cipher = sender == null ? null : sender.cipher(suite, epoch);
        if (cipher == null)
        {
            return openWithNewKey(suite, sender, packet, offset, sealedLength, discovered);
        }

        final int bodyLength = cipher.open(NONCE_HIGH, packetNumber, packet, offset, BODY_OFFSET, sealedLength);
        if (bodyLength < 0)
        {
            return NOT_AUTHENTIC;
        }

        accept(suite, sender, discovered, packetNumber, PacketFlyweight.sentAtUs(packet, offset));
        return bodyLength;
    }

    /**
     * Derives the decryption key for a packet and decrypts the packet. Only if the packet is authentic does this method
     * cache the key and register a previously unknown sender.
     */
    private int openWithNewKey(
        final CipherSuite suite,
        final Sender known,
        final MutableDirectBuffer packet,
        final int offset,
        final int sealedLength,
        final boolean discovered)
    {
        if (suite.algorithm().isKeyed() && !derivations.tryAcquire(discovered))
        {
            return DERIVATIONS_EXHAUSTED;
        }

        final long id = PacketFlyweight.sender(packet, offset);
        final long packetNumber = PacketFlyweight.packetNumber(packet, offset);
        final int epoch = Sender.epoch(packetNumber);
        final PacketCipher cipher = suite.newOpener(id, epoch);
        final int bodyLength = cipher.open(NONCE_HIGH, packetNumber, packet, offset, BODY_OFFSET, sealedLength);
        if (bodyLength < 0)
        {
            suite.reuse(cipher);
            return NOT_AUTHENTIC;
        }

        if (suite.algorithm().isKeyed())
        {
            derivations.onVerified();
        }
        if (!hasReplayWindows)
        {
            suite.reuse(cipher);
            suite.onPacketOpened(nowUs);
            return bodyLength;
        }
        final Sender sender = known == null ? senders.add(id, nowUs) : known;
        sender.cache(suite, epoch, cipher);
        accept(suite, sender, discovered, packetNumber, PacketFlyweight.sentAtUs(packet, offset));
        return bodyLength;
    }

    private int checkUnknown(final MutableDirectBuffer packet, final int offset, final boolean discovered)
    {
        if (!isFresh(packet, offset))
        {
            return STALE;
        }
        return senders.isFull(discovered) ? SENDERS_FULL : 0;
    }

    /**
     * Checks whether a packet from a known sender is a replay. The sender's replay window detects repeated packet
     * numbers, but cannot recognize packets accepted before the window was created, for example before this node
     * restarted. A packet that may predate the window is therefore accepted only if its timestamp is close to the
     * current time.
     */
    private int checkKnown(final Sender sender, final MutableDirectBuffer packet, final int offset)
    {
        final int result = sender.window.check(PacketFlyweight.packetNumber(packet, offset));
        final long sentAtUs = PacketFlyweight.sentAtUs(packet, offset);
        final boolean needsFreshTimestamp = sentAtUs <= sender.firstSeenUs + MAX_CLOCK_SKEW_US ||
            sentAtUs > nowUs + (sender.isUnlisted() ? MAX_CLOCK_SKEW_US : MAX_AHEAD_US);
        return result == 0 && needsFreshTimestamp && !isFresh(packet, offset) ? STALE : result;
    }

    private boolean isFresh(final MutableDirectBuffer packet, final int offset)
    {
        final long sentAtUs = PacketFlyweight.sentAtUs(packet, offset);
        return sentAtUs >= nowUs - MAX_CLOCK_SKEW_US && sentAtUs <= nowUs + MAX_CLOCK_SKEW_US;
    }

    private void accept(
        final CipherSuite suite,
        final Sender sender,
        final boolean discovered,
        final long packetNumber,
        final long sentAtUs)
    {
        sender.window.accept(packetNumber);
        senders.onPacket(sender, discovered, sentAtUs, nowNs);
        suite.onPacketOpened(nowUs);
    }

    private void requireOpen()
    {
        if (isClosed)
        {
            throw new IllegalStateException("The keyring is closed.");
        }
    }
}
