package io.hearsay;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.shm.ClientFileDescriptor;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;

/** Options of a client. Fluent, one thread; may be used for several clients. */
public final class ClientContext
{
    /** Those of requests and answers. */
    private static final int RESERVED_TOPICS = 2;

    /** Most topics that a client can choose. */
    public static final int MAX_TOPICS = ClientFileDescriptor.MAX_TOPICS - RESERVED_TOPICS;

    private static final long DEFAULT_CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int[] NO_TOPICS = {};

    private boolean isUnordered;
    boolean deliversLocal;
    private boolean isObserver;
    private boolean isManualKeepAlive;
    boolean reattaches;
    /** If false, the client reattaches only after a running engine has evicted it. */
    boolean followsEngineRestarts = true;
    /** Null for none. */
    History history;
    int[] topics;
    private int publicationRingLength;
    private int deliveryRingLength;
    long connectTimeoutNs = DEFAULT_CONNECT_TIMEOUT_NS;
    AgentInvoker engineInvoker;
    MemberHandler memberHandler;
    GapHandler gapHandler;
    MessageHandler requestHandler;
    ErrorHandler errorHandler = ErrorLogger.INSTANCE;

    /**
     * By default a client gets the messages of all topics, those of each publisher in order, from now on, without own
     * ones.
     */
    public ClientContext()
    {
    }

    /**
     * Deliver messages as they arrive. By default each publisher's messages are delivered in order, so that a lost one
     * delays those behind it until it is repeated.
     */
    public ClientContext unordered()
    {
        isUnordered = true;
        return this;
    }

    /** Deliver what clients of the same engine publish, including this one. */
    public ClientContext deliverLocal(final boolean deliversLocal)
    {
        this.deliversLocal = deliversLocal;
        return this;
    }

    /**
     * First deliver messages from before this client attached, marked by {@link MessageHeader#isHistory()}.
     * <p>
     * A journal is read in this process and at its own pace, without a gap or a duplicate between it and what arrives.
     * Its messages, and then those that arrive, come in the order in which the engine accepted them, so that they may
     * be out of order. Own messages are those that any life of this engine published. While the client reads the
     * journal, <code>poll</code> accesses files.
     * <p>
     * With a journal and {@link #reattach} the client keeps reading the files, and gets each message once, however many
     * engines come and go: what was not journaled when an engine died, the next one gets from others. The engine never
     * waits for such a client; if it is slower than the journal's retention, it gets a gap. It is refused if the next
     * engine has another journal or none.
     */
    public ClientContext history(final History source)
    {
        history = Objects.requireNonNull(source, "wanted");
        return this;
    }

    /**
     * Never make anybody wait for this client, however slowly it polls: for tools, monitors and logs. What leaves the
     * engine's log before the client got it becomes one gap with the number of missed messages, cause
     * {@link GapCause#SLOW_CONSUMER}. Other clients miss nothing, but hold up the cluster's publishers while they do
     * not poll, until they are cut off.
     */
    public ClientContext observer(final boolean isObserver)
    {
        this.isObserver = isObserver;
        return this;
    }

    /**
     * Deliver only messages of these topics, 1 to {@link #MAX_TOPICS}. Gaps are reported for all topics, since the
     * topic of a lost message is unknown.
     */
    public ClientContext topics(final int... topicsToDeliver)
    {
        final int[] distinct = Arrays.stream(topicsToDeliver).sorted().distinct().toArray();
        if (distinct.length == 0 || distinct.length > MAX_TOPICS)
        {
            throw new IllegalArgumentException("topics: " + distinct.length + " is not in 1 … " + MAX_TOPICS +
                "; publishOnly() is for clients that want no messages");
        }

        topics = distinct;
        return this;
    }

    /**
     * Deliver neither messages nor gaps: <code>poll</code> always returns 0 and need not be called. The delivery ring
     * has the smallest length.
     */
    public ClientContext publishOnly()
    {
        topics = NO_TOPICS;
        return this;
    }

    /**
     * When the engine dies or closes, attach to the next one in the same directory. Until then offers return
     * {@link GossipClient#NOT_CONNECTED}. What the old engine had not published is lost with it; what it had delivered
     * is polled first. A client that does not poll reattaches once, and again only after it has polled that.
     * <p>
     * The options of this context apply to the new engine too: without {@link #history} a client misses what arrives
     * before it is attached; with that in memory it gets messages of other nodes again; with that in a journal neither.
     * <p>
     * A client that the engine disconnects as too slow, silent or corrupt attaches to the same engine again, without
     * repeating its history. After any reattachment, pending requests end and a client that does not read a journal
     * receives a gap with the cause {@link GapCause#DISCONNECTED}.
     */
    public ClientContext reattach(final boolean reattaches)
    {
        this.reattaches = reattaches;
        return this;
    }

    /**
     * Whether the application calls {@link GossipClient#keepAlive()}. Otherwise a daemon thread, one for all clients of
     * the process, sends the heartbeats and reattaches.
     */
    public ClientContext manualKeepAlive(final boolean isManual)
    {
        isManualKeepAlive = isManual;
        return this;
    }

    /**
     * Handler of errors when a client cannot reattach or be kept alive, called once per reason by the thread that
     * tries; {@link System.Logger} "io.hearsay" by default.
     */
    public ClientContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Capacity of the publication ring in bytes, instead of the engine's default: a power of two from 64 KiB to 1 GiB.
     */
    public ClientContext publicationRingLength(final int length)
    {
        publicationRingLength = requireRingLength("publicationRingLength", length);
        return this;
    }

    /** Capacity of the delivery ring in bytes, instead of the engine's default: a power of two from 64 KiB to 1 GiB. */
    public ClientContext deliveryRingLength(final int length)
    {
        deliveryRingLength = requireRingLength("deliveryRingLength", length);
        return this;
    }

    /**
     * Longest time that <code>connect</code> waits for the engine's answer, 5 s by default. With 0 it does not wait,
     * and offers return NOT_CONNECTED until the answer has come.
     */
    public ClientContext connectTimeoutNs(final long timeoutNs)
    {
        if (timeoutNs < 0)
        {
            throw new IllegalArgumentException("connectTimeoutNs=" + timeoutNs + " is not in 0 … " + Long.MAX_VALUE);
        }

        connectTimeoutNs = timeoutNs;
        return this;
    }

    /**
     * Invoker of {@link GossipEngine#agent()}, for a client in the thread that runs the engine: <code>connect</code>
     * invokes it while it waits.
     */
    public ClientContext engineInvoker(final AgentInvoker invoker)
    {
        engineInvoker = invoker;
        return this;
    }

    /** Handler of messages that are lost for this client. Called within <code>poll</code>. */
    public ClientContext gapHandler(final GapHandler handler)
    {
        gapHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Handler of changes of the cluster's members: first the nodes that are there, then each change, in the order of
     * that node's messages. After a reattachment, only the differences. Called within <code>poll</code>.
     */
    public ClientContext memberHandler(final MemberHandler handler)
    {
        memberHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /**
     * Handler of requests from clients of other nodes ({@link GossipClient#request}), to {@link GossipClient#respond}
     * them. Called within <code>poll</code>, for requests on any topic. If the handler throws, the request fails.
     * It should {@linkplain GossipClient#declineRequest decline} requests on topics that it does not serve.
     */
    public ClientContext requestHandler(final MessageHandler handler)
    {
        requestHandler = Objects.requireNonNull(handler, "handler");
        return this;
    }

    /** The chosen topics, and those of answers and of requests that this client handles; null for all. */
    int[] topicsToDeliver()
    {
        if (topics == null || isPublishOnly())
        {
            return topics;
        }

        final IntStream reserved = requestHandler == null ?
            IntStream.of(Requests.RESPONSE_TOPIC) : IntStream.of(Requests.REQUEST_TOPIC, Requests.RESPONSE_TOPIC);
        return IntStream.concat(reserved, Arrays.stream(topics)).toArray();
    }

    private static int requireRingLength(final String name, final int length)
    {
        if (!ClientFileDescriptor.isRingLength(length))
        {
            throw new IllegalArgumentException(name + "=" + length + " is not a power of two in " +
                ClientFileDescriptor.MIN_RING_LENGTH + " … " + ClientFileDescriptor.MAX_RING_LENGTH);
        }

        return length;
    }

    int flags()
    {
        return (isUnordered || replays() || isPublishOnly() ? 0 : ClientFileDescriptor.FLAG_ORDERED) |
            (deliversLocal ? ClientFileDescriptor.FLAG_OWN : 0) |
            (history != null && !replays() ? ClientFileDescriptor.FLAG_RETAINED : 0) |
            (replays() ? ClientFileDescriptor.FLAG_REPLAYS : 0) |
            (tailsJournal() ? ClientFileDescriptor.FLAG_FOLLOWS : 0) |
            (requestHandler != null && !isPublishOnly() && !tailsJournal() ? ClientFileDescriptor.FLAG_RESPONDS : 0) |
            (isObserver ? ClientFileDescriptor.FLAG_OBSERVES : 0);
    }

    void conclude()
    {
        final String ignored =
            isUnordered ? "unordered" : deliversLocal ? "deliverLocal" : history != null ? "history" :
            isObserver ? "observer" : gapHandler != null ? "gapHandler" : memberHandler != null ? "memberHandler" :
            deliveryRingLength != 0 ? "deliveryRingLength" : null;
        if (memberHandler != null && tailsJournal())
        {
            throw new IllegalArgumentException("memberHandler does not go together with a journal and reattach: " +
                "take another client for it");
        }
        if (isPublishOnly() && ignored != null)
        {
            throw new IllegalArgumentException(
                ignored + " does not go together with publishOnly, which receives nothing");
        }
    }

    /** Whether the client keeps reading the journal, so that it gets the same messages across engines. */
    boolean tailsJournal()
    {
        return replays() && reattaches;
    }

    /** Whether the client reads the engine's journal first. */
    boolean replays()
    {
        return history != null && history.isInJournal();
    }

    boolean isPublishOnly()
    {
        return topics != null && topics.length == 0;
    }

    /** Whether the application has to call {@link GossipClient#keepAlive()}, because no thread does. */
    public boolean isManualKeepAlive()
    {
        return isManualKeepAlive;
    }

    int publicationRingLengthOr(final int defaultLength)
    {
        return publicationRingLength == 0 ? defaultLength : publicationRingLength;
    }

    int deliveryRingLengthOr(final int defaultLength)
    {
        if (isPublishOnly())
        {
            return ClientFileDescriptor.MIN_RING_LENGTH;
        }

        return deliveryRingLength == 0 ? defaultLength : deliveryRingLength;
    }
}
