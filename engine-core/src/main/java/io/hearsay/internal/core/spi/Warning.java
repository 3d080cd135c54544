package io.hearsay.internal.core.spi;

import java.lang.System.Logger.Level;

/** An operational condition that needs attention. It has no stack trace, because it does not indicate a bug. */
public final class Warning extends IllegalStateException
{
    /** Follows the advice to restart a node, which may have the only copy of the tables. */
    public static final String KEEP_TABLES = " To preserve the tables, keep another member running meanwhile.";

    private static final long serialVersionUID = 2L;

    /** Identifies a condition independently of its text. Conditions that mean loss or failure are logged as errors. */
    public enum Code
    {
        // Discovery and the network
        NO_CONTACT(Level.WARNING),
        TOO_FEW_SEEDS(Level.ERROR),
        NEW_CLUSTER(Level.WARNING),
        OLDER_CLUSTER(Level.WARNING),
        EXCLUDED(Level.ERROR),
        REJECTED_PACKET(Level.ERROR),
        REJECTED_HANDSHAKE(Level.ERROR),
        DISCOVERY_FAILED(Level.ERROR),
        SOCKET_FAILED(Level.ERROR),
        LOW_PATH_MTU(Level.ERROR),

        // Membership
        MINORITY(Level.ERROR),
        MEMBER_NEVER_REACHED(Level.ERROR),
        MEMBER_CONFLICT(Level.ERROR),
        OPTIONS_DIFFER(Level.WARNING),
        NODE_ID_CHANGED(Level.WARNING),

        // Limits on publishing, by the cause at the limiting member
        LIMITED_BY_LISTENER(Level.WARNING),
        LIMITED_BY_READER(Level.WARNING),
        LIMITED_BY_LINK(Level.WARNING),
        LIMITED_BY_CPU(Level.WARNING),
        LIMITED_BY_SILENCE(Level.WARNING),

        // Delivery
        MEMBER_LAGGING(Level.WARNING),
        NODE_LAGGING(Level.WARNING),
        MEMBER_LISTENER_IGNORED(Level.WARNING),
        LISTENER_OVERRUN(Level.WARNING),
        SOURCE_ABSENT(Level.WARNING),
        CLIENT_GAP(Level.ERROR),
        UNACKNOWLEDGED(Level.ERROR),
        CLOSED_UNACKNOWLEDGED(Level.ERROR),
        CLOSED_UNDELIVERED(Level.ERROR),
        CLOSED_BEFORE_HANDOVER(Level.ERROR),
        OPERATIONS_FAILED(Level.ERROR),
        SLOW_LISTENER(Level.WARNING),
        TOPIC_PATTERN(Level.WARNING),
        CALLBACK_STALLED(Level.ERROR),
        ERRORS_DISCARDED(Level.ERROR),
        ENGINE_STUCK(Level.ERROR),
        DELIVERY_IMPAIRED(Level.ERROR),
        INVALIDATION_UNCONFIRMED(Level.ERROR),
        CACHE_CONFLICT(Level.WARNING),
        AMBIGUOUS_CACHE_KEY(Level.WARNING),

        // Clients
        CLIENT_DISCONNECTED(Level.ERROR),
        CLIENT_MESSAGES_LOST(Level.ERROR),
        CLAIM_ABANDONED(Level.ERROR),
        CLIENT_STALLED(Level.ERROR),
        ATTACH_FAILED(Level.ERROR),
        RING_CORRUPT(Level.ERROR),

        // Tables
        TABLE_FULL(Level.ERROR),
        TABLE_NEARLY_FULL(Level.WARNING),
        REMOVALS_FORGOTTEN(Level.WARNING),
        TOO_MANY_WRITERS(Level.ERROR),
        FUTURE_DATED_ENTRY(Level.WARNING),
        NO_SYNC_SOURCE(Level.ERROR),
        SYNC_INCOMPLETE(Level.ERROR),
        OUTDATED_KEYS_DELETED(Level.ERROR),
        OUTDATED_KEYS_MERGED(Level.ERROR),
        EPHEMERAL_ENTRIES_LOST(Level.ERROR),

        // Storage
        DISK_WRITE_FAILED(Level.ERROR),
        DISK_NEARLY_FULL(Level.ERROR),
        DISK_HUNG(Level.ERROR),
        ENGINE_FILE_LOST(Level.WARNING),
        NO_ENGINE_DIRECTORY(Level.WARNING),
        JOURNAL_OUT_OF_MEMORY(Level.ERROR),
        REPLAY_FAILED(Level.ERROR),
        LISTENER_FAILED(Level.ERROR),
        CRASH_LOOP(Level.ERROR),

        // Security
        KEY_FILE_REFUSED(Level.ERROR),
        CERTIFICATE_PROBLEM(Level.ERROR),
        UNVERIFIED_GAP(Level.WARNING),
        UNAUTHORIZED_PUBLISHER(Level.ERROR),
        UNAUTHORIZED_WRITER(Level.ERROR),
        UNAUTHORIZED_SERVER(Level.ERROR);

        private final Level level;

        Code(final Level level)
        {
            this.level = level;
        }

        public Level level()
        {
            return level;
        }
    }

    private final Code code;
    private final long memberId;
    private final int topic;

    public Warning(final Code code, final String message)
    {
        this(code, 0, message);
    }

    /** Creates a warning whose cause is logged with its stack trace, which a network condition must avoid. */
    public Warning(final Code code, final String message, final Throwable cause)
    {
        this(code, message);
        initCause(cause);
    }

    public Warning(final Code code, final long memberId, final String message)
    {
        this(code, memberId, 0, message);
    }

    public Warning(final Code code, final long memberId, final int topic, final String message)
    {
        super(message);
        this.code = code;
        this.memberId = memberId;
        this.topic = topic;
    }

    /** Removes the stack trace from a new exception that reports a network condition with a public type. */
    public static Throwable withoutStackTrace(final Throwable condition)
    {
        condition.setStackTrace(new StackTraceElement[0]);
        return condition;
    }

    public Code code()
    {
        return code;
    }

    /** Returns the node ID of the member concerned, or 0 if there is none. */
    public long memberId()
    {
        return memberId;
    }

    /** Returns the number of the topic concerned, or 0 if there is none. */
    public int topic()
    {
        return topic;
    }

    @Override
    public Throwable fillInStackTrace()
    {
        return this;
    }
}
