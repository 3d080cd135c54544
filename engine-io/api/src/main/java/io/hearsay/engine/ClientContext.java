package io.hearsay.engine;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.GapCause;
import io.hearsay.MemberHandler;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.shm.ClientFileDescriptor;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link GossipClient}. A context may be used for several clients, and must not be modified once a client
 * uses it. This class is not thread-safe.
 */
public final class ClientContext
{
    /**
     * The number of entries in a client's topic filter that are reserved for the internal request and response topics.
     */
    private static final int RESERVED_TOPICS = 2;

    /** The maximum number of topics that can be passed to {@link #topics(int...)}. */
    public static final int MAX_TOPICS = ClientFileDescriptor.MAX_TOPICS - RESERVED_TOPICS;

    private static final long DEFAULT_ATTACH_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private boolean deliversLocal;
    private boolean skipsWhenSlow;
    private boolean isPublishOnly;
    private boolean isManualKeepAlive;
    private boolean reattaches;
    private History history;
    private int[] topics;
    private int publicationRingLength;
    private int deliveryRingLength;
    private long attachTimeoutNs = DEFAULT_ATTACH_TIMEOUT_NS;
    private AgentInvoker engineInvoker;
    private MemberHandler memberHandler;
    private GapHandler gapHandler;
    private MessageHandler requestHandler;
    private ErrorHandler errorHandler = ErrorLogger.INSTANCE;

    /**
     * Creates a context with the default options. The client receives the new messages of all other clients on all
     * topics, in the order in which each node published them.
     */
    public ClientContext()
    {
    }

    /**
     * Sets whether the client also receives the broadcasts that it has published itself. It always receives those of
     * the engine's other clients. The journal does not record which client published a message, so a client with a
     * journal {@link #history} receives its own broadcasts regardless of this option.
     *
     * @param deliversLocal true to receive this client's own broadcasts. The default is false.
     * @return this context.
     */
    public ClientContext deliverLocal(final boolean deliversLocal)
    {
        this.deliversLocal = deliversLocal;
        return this;
    }

    /**
     * Makes the client receive history first: messages that the engine accepted before this client attached. These
     * messages are marked by {@link MessageHeader#isHistory()}.
     * <p>
     * If the history comes from the on-disk journal, <code>poll</code> reads all broadcasts from the journal's files,
     * including new ones. Each publisher's messages are in order, and messages that the engine published before a
     * restart still count as locally published. Membership events and point-to-point messages are not journaled, so
     * they are delivered as they occur. The engine deletes old journal files without waiting for the client, which is
     * notified if it had not read them.
     * <p>
     * With {@link #reattach(boolean)}, such a client receives each message once, even across engine restarts.
     * Reattachment fails if the restarted engine has a different journal or no journal.
     *
     * @param source the source and starting point of the history.
     * @return this context.
     */
    public ClientContext history(final History source)
    {
        history = Objects.requireNonNull(source, "source");
        return this;
    }

    /**
     * Sets whether a slow client skips messages instead of slowing the publishers down, which suits monitoring tools.
     * Messages that the engine evicts before the client has read them are reported as a {@link GapCause#SLOW_CONSUMER}
     * gap. Any other client skips messages only after it has kept the engine's log full for five seconds.
     *
     * @param skipsWhenSlow true to never cause back pressure. The default is false.
     * @return this context.
     */
    public ClientContext skipWhenSlow(final boolean skipsWhenSlow)
    {
        this.skipsWhenSlow = skipsWhenSlow;
        return this;
    }

    /**
     * Restricts delivery to the given topics. The client is still notified of all lost messages, because the topic of a
     * lost message is unknown.
     *
     * @param topicsToDeliver the topic numbers. Duplicates are ignored.
     * @return this context.
     * @throws IllegalArgumentException if there are no topics or more than {@link #MAX_TOPICS}.
     */
    public ClientContext topics(final int... topicsToDeliver)
    {
        Objects.requireNonNull(topicsToDeliver, "topicsToDeliver");
        final int[] distinct = Arrays.stream(topicsToDeliver).sorted().distinct().toArray();
        if (distinct.length == 0 || distinct.length > MAX_TOPICS)
        {
            throw new IllegalArgumentException(
                "A client requires 1 to " + MAX_TOPICS + " topics, but " + distinct.length +
                " were given. Use publishOnly(true) to receive no messages.");
        }

        topics = distinct;
        return this;
    }

    /**
     * Makes the client publish-only: it receives neither messages nor loss notifications. The client can broadcast, but
     * cannot send point-to-point messages or requests. The application does not need to call <code>poll</code>, which
     * always returns 0. The client's ring buffer for incoming messages has the minimum size.
     *
     * @param isPublishOnly true to receive nothing, whatever {@link #topics(int...)} are set. The default is false.
     * @return this context.
     */
    public ClientContext publishOnly(final boolean isPublishOnly)
    {
        this.isPublishOnly = isPublishOnly;
        return this;
    }

    /**
     * Sets whether the client automatically reattaches to an engine after losing its connection. Until the client has
     * reattached, attempts to publish return {@link GossipClient#NOT_CONNECTED}.
     * <p>
     * If the engine crashes or closes, the client attaches to the next engine that starts in the same directory.
     * Outgoing messages that the old engine had not sent are lost. Incoming messages that the old engine had queued for
     * the client are delivered first. Until the application has polled those messages, a second reattachment may be
     * delayed.
     * <p>
     * The {@link #history(History)} option determines which past messages the client receives from a new engine:
     * <ul>
     * <li>With no history, the client misses messages that arrived while it was detached.</li>
     * <li>With in-memory history, the client also receives what the new engine has retained, without duplicates.</li>
     * <li>With journal history, messages are neither missed nor repeated.</li>
     * </ul>
     * <p>
     * A running engine can also disconnect the client, because of slow polling, a heartbeat timeout or corrupt memory.
     * The client then reattaches to the same engine, and the initial history is not delivered again.
     * <p>
     * After any reattachment, pending requests fail. Unless the client reads the journal, it is also notified of
     * possible message loss with {@link GapCause#DISCONNECTED}.
     *
     * @param reattaches true to reattach. The default is false.
     * @return this context.
     */
    public ClientContext reattach(final boolean reattaches)
    {
        this.reattaches = reattaches;
        return this;
    }

    /**
     * Sets whether the application sends the client's heartbeats. By default, one daemon thread sends heartbeats and
     * performs reattachment for all clients in the process.
     *
     * @param isManual true if the application calls {@link GossipClient#keepAlive()} regularly.
     * @return this context.
     */
    public ClientContext manualKeepAlive(final boolean isManual)
    {
        isManualKeepAlive = isManual;
        return this;
    }

    /**
     * Sets the handler for lost connections, failed attempts to reattach, and abandoned claims. Consecutive identical
     * failures to reattach are reported only once.
     * <p>
     * If the client has no {@link GapHandler}, this error handler also receives a summary of lost messages, at most
     * once per second for each cause.
     * <p>
     * The handler runs on a thread that uses the client, or on a background thread, so it must be thread-safe.
     *
     * @param handler the error handler. By default, errors go to the {@link System.Logger} named "io.hearsay".
     * @return this context.
     */
    public ClientContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Sets the capacity of the ring buffer that carries messages from the client to the engine. The default is the
     * engine's <code>hearsay.publicationRingLength</code>.
     *
     * @param length the capacity in bytes.
     * @return this context.
     * @throws IllegalArgumentException if the length is not a power of two from 64 KiB to 1 GiB.
     */
    public ClientContext publicationRingLength(final int length)
    {
        publicationRingLength = requireRingLength("publicationRingLength", length);
        return this;
    }

    /**
     * Sets the capacity of the ring buffer that carries messages from the engine to the client. The default is the
     * engine's <code>hearsay.deliveryRingLength</code>.
     *
     * @param length the capacity in bytes.
     * @return this context.
     * @throws IllegalArgumentException if the length is not a power of two from 64 KiB to 1 GiB.
     */
    public ClientContext deliveryRingLength(final int length)
    {
        deliveryRingLength = requireRingLength("deliveryRingLength", length);
        return this;
    }

    /**
     * Sets how long <code>attach</code> waits for the engine to start, and then to accept the client. The default is 5
     * seconds.
     *
     * @param timeoutNs the timeout in nanoseconds. With 0, <code>attach</code> does not wait, and offers return
     *     {@link GossipClient#NOT_CONNECTED} until the engine has responded.
     * @return this context.
     * @throws IllegalArgumentException if the timeout is negative.
     */
    public ClientContext attachTimeoutNs(final long timeoutNs)
    {
        if (timeoutNs < 0)
        {
            throw new IllegalArgumentException("Invalid attachTimeoutNs=" + timeoutNs + ": must not be negative.");
        }

        attachTimeoutNs = timeoutNs;
        return this;
    }

    /**
     * Lets the client's blocking methods run the engine while they wait. Without an invoker, a method that would have
     * to wait on the thread that runs the engine throws an {@link IllegalStateException}.
     *
     * @param invoker the invoker of {@link GossipEngine#agent()}, or null if another thread runs the engine.
     * @return this context.
     */
    public ClientContext engineInvoker(final @Nullable AgentInvoker invoker)
    {
        engineInvoker = invoker;
        return this;
    }

    /**
     * Sets the handler that is notified of lost messages. By default, they are reported to the error handler.
     *
     * @param handler the handler, which is called from <code>poll</code>.
     * @return this context.
     */
    public ClientContext gapHandler(final GapHandler handler)
    {
        gapHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Sets the handler for membership events. The handler first receives the current members and then each change.
     * Events about a member are delivered in order with that member's messages, unless those are read from the journal.
     * If the client reattaches, the handler receives only the changes that it missed while disconnected.
     *
     * @param handler the handler, which is called from <code>poll</code>.
     * @return this context.
     */
    public ClientContext memberHandler(final MemberHandler handler)
    {
        memberHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Sets the handler for incoming {@linkplain GossipClient#request requests} on all topics. The handler should
     * {@linkplain GossipClient#respond respond} to each request, or {@linkplain GossipClient#declineRequest decline} a
     * request on a topic that the application does not serve. If the handler throws, the request fails.
     *
     * @param handler the handler, which is called from <code>poll</code>.
     * @return this context.
     */
    public ClientContext requestHandler(final MessageHandler handler)
    {
        requestHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    private static int requireRingLength(final String name, final int length)
    {
        if (!ClientFileDescriptor.isRingLength(length))
        {
            throw new IllegalArgumentException(
                "Invalid " + name + "=" + length + ": expected a power of two from " +
                ClientFileDescriptor.MIN_RING_LENGTH + " to " + ClientFileDescriptor.MAX_RING_LENGTH + " bytes.");
        }

        return length;
    }

    /**
     * Returns the value of the {@link #manualKeepAlive(boolean)} option.
     *
     * @return true if the application must call {@link GossipClient#keepAlive()}.
     */
    public boolean manualKeepAlive()
    {
        return isManualKeepAlive;
    }

    /**
     * Returns the value of the {@link #deliverLocal(boolean)} option.
     *
     * @return true if the client receives the broadcasts that it has published itself.
     */
    public boolean deliverLocal()
    {
        return deliversLocal;
    }

    /**
     * Returns the value of the {@link #skipWhenSlow(boolean)} option.
     *
     * @return true if the client never applies back pressure.
     */
    public boolean skipWhenSlow()
    {
        return skipsWhenSlow;
    }

    /**
     * Returns the value of the {@link #publishOnly(boolean)} option.
     *
     * @return true if the client receives nothing.
     */
    public boolean publishOnly()
    {
        return isPublishOnly;
    }

    /**
     * Returns the value of the {@link #reattach(boolean)} option.
     *
     * @return true if the client reattaches after losing its connection.
     */
    public boolean reattach()
    {
        return reattaches;
    }

    /**
     * Returns the value of the {@link #history(History)} option.
     *
     * @return the selection, or null if the client receives only new messages.
     */
    public @Nullable History history()
    {
        return history;
    }

    /**
     * Returns the value of the {@link #topics(int...)} option.
     *
     * @return a sorted copy of the topic numbers, or null if all topics are delivered.
     */
    public int @Nullable [] topics()
    {
        return topics == null ? null : topics.clone();
    }

    /**
     * Returns the value of the {@link #publicationRingLength(int)} option.
     *
     * @return the capacity in bytes, or 0 for the engine's default.
     */
    public int publicationRingLength()
    {
        return publicationRingLength;
    }

    /**
     * Returns the value of the {@link #deliveryRingLength(int)} option.
     *
     * @return the capacity in bytes, or 0 for the engine's default.
     */
    public int deliveryRingLength()
    {
        return deliveryRingLength;
    }

    /**
     * Returns the value of the {@link #attachTimeoutNs(long)} option.
     *
     * @return the timeout in nanoseconds.
     */
    public long attachTimeoutNs()
    {
        return attachTimeoutNs;
    }

    /**
     * Returns the value of the {@link #engineInvoker(AgentInvoker)} option.
     *
     * @return the invoker, or null.
     */
    public @Nullable AgentInvoker engineInvoker()
    {
        return engineInvoker;
    }

    /**
     * Returns the value of the {@link #memberHandler(MemberHandler)} option.
     *
     * @return the handler, or null.
     */
    public @Nullable MemberHandler memberHandler()
    {
        return memberHandler;
    }

    /**
     * Returns the value of the {@link #gapHandler(GapHandler)} option.
     *
     * @return the handler, or null.
     */
    public @Nullable GapHandler gapHandler()
    {
        return gapHandler;
    }

    /**
     * Returns the value of the {@link #requestHandler(MessageHandler)} option.
     *
     * @return the handler, or null.
     */
    public @Nullable MessageHandler requestHandler()
    {
        return requestHandler;
    }

    /**
     * Returns the value of the {@link #errorHandler(ErrorHandler)} option.
     *
     * @return the handler.
     */
    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }
}
