package io.hearsay.internal.core.spi;

import java.lang.System.Logger.Level;

/**
 * Describes an operational condition. It has no stack trace, because it does not indicate a bug. Control characters in
 * its message are escaped, so the message may contain names and keys as they are.
 */
public final class Warning extends IllegalStateException
{
    /** Follows the advice to restart a node, which may have the only copy of the tables. */
    public static final String KEEP_TABLES = " To preserve the tables, keep another member running meanwhile.";

    private static final long serialVersionUID = 3L;

    /** Determines how a condition affects the health of a node. */
    public enum Kind
    {
        /** The node is unhealthy and not ready while the condition lasts. */
        PROBLEM,

        /** The node stays ready. */
        NOTICE,

        /** Each occurrence records a separate loss or failure, so each is logged, and none is a part of the health. */
        REPORT
    }

    /**
     * Identifies a condition independently of its text. The reference is generated from these declarations. The level
     * INFO goes only to the logger, and the other levels go to the error handler.
     */
    public enum Code
    {
        // Discovery and the network
        AWAITING_CONTACT(Kind.NOTICE, Level.INFO,
            "A starting node has had no response from the addresses that discovery lists.",
            "Wait, or check `hearsay.discovery` and the network."),
        NO_CONTACT(Kind.NOTICE, Level.WARNING,
            "No other node has responded since the start, for at least 10 s.",
            "Check the addresses, the firewalls, the key, the cluster name and the transport."),
        AWAITING_SEEDS(Kind.NOTICE, Level.INFO,
            "A seed waits for half of the listed addresses before it starts a cluster.",
            "Wait, or start the other seeds."),
        TOO_FEW_SEEDS(Kind.NOTICE, Level.ERROR,
            "A seed stays `SYNCING`, because it may be partitioned from its cluster.",
            "Restore the network, start the other seeds, or remove retired addresses from discovery."),
        SILENT_SEEDS(Kind.NOTICE, Level.INFO,
            "No member has responded at a listed address for 30 s, so the cluster may be split.",
            "Check the firewalls and the transport, or remove retired addresses from discovery."),
        NEW_CLUSTER(Kind.NOTICE, Level.WARNING,
            "The node starts a cluster although some seeds have not responded.",
            "If those seeds are running, check the network, the key and the cluster name."),
        OLDER_CLUSTER(Kind.NOTICE, Level.WARNING,
            "The node has started a cluster, and has then found an older one.",
            "Check the values that the node has written, and list at least three seeds."),
        EXCLUDED(Kind.PROBLEM, Level.ERROR,
            "The key or the clock of this node excludes it from its cluster.",
            "Correct the key file or the clock."),
        REJECTED_PACKET(Kind.NOTICE, Level.ERROR,
            "Packets or connections from an address are rejected.",
            "Correct the setting that the message names, on the sender or on this node."),
        REJECTED_HANDSHAKE(Kind.NOTICE, Level.ERROR,
            "The certificate handshake with another node fails.",
            "Correct the certificate, the CAs or the clock, as the message states."),
        DISCOVERY_FAILED(Kind.NOTICE, Level.ERROR,
            "A discovery source has failed, or has returned an invalid address.",
            "Correct the source. The previous addresses remain in use."),
        SOCKET_FAILED(Kind.NOTICE, Level.ERROR,
            "Sending or receiving has failed.",
            "Check the bind address, the routes and the local firewall."),
        LOW_PATH_MTU(Kind.NOTICE, Level.ERROR,
            "The path to a member drops large packets.",
            "Raise the path MTU to at least 1,200 bytes, or clamp the TCP MSS."),
        ROUND_TRIPS_DELAYED(Kind.NOTICE, Level.INFO,
            "Round trips to all neighbors take most of `peerTimeout`, so the node may be outdated.",
            "Check this node's network link."),

        // Membership
        AWAITING_MEMBERS(Kind.NOTICE, Level.INFO,
            "Fewer members are running than `minMembers` requires, so receipts fail.",
            "Start more members."),
        MINORITY(Kind.NOTICE, Level.ERROR,
            "The node reaches too few members, so receipts fail and caches are bypassed.",
            "Restore the network or start replacements. If the members are gone, run `hearsay members forget`."),
        LOST_HALF(Kind.NOTICE, Level.INFO,
            "The node has lost exactly half of the members, which may still confirm writes.",
            "Check those members and this node's network link."),
        MEMBER_PARTITIONED(Kind.NOTICE, Level.INFO,
            "The node has declared a member failed that other members still reach.",
            "Check the firewalls in both directions."),
        MEMBER_NEVER_REACHED(Kind.NOTICE, Level.ERROR,
            "Other members reach a member that has never responded to this node.",
            "Check the firewalls, and set `hearsay.advertise` on a node behind NAT."),
        MEMBER_CONFLICT(Kind.NOTICE, Level.ERROR,
            "Two live members have the same name or address.",
            "Give each node its own `hearsay.nodeName` and `hearsay.advertise`."),
        OPTIONS_DIFFER(Kind.NOTICE, Level.WARNING,
            "A member uses another value for an option that all nodes must share.",
            "Configure the same values on all nodes."),
        NODE_ID_CHANGED(Kind.NOTICE, Level.WARNING,
            "The node has changed its ID, for example after a step of its clock.",
            "Keep the clock synchronized."),

        // Limits on publishing, by the cause at the limiting member
        LIMITED_BY_LISTENER(Kind.NOTICE, Level.WARNING,
            "A member's listener limits the publishing rate.",
            "Look for `SLOW_LISTENER` in that member's log."),
        LIMITED_BY_READER(Kind.NOTICE, Level.WARNING,
            "A member's client or journal limits the publishing rate.",
            "Poll more often, or check the disk of that member."),
        LIMITED_BY_LINK(Kind.NOTICE, Level.WARNING,
            "The link to a member limits the publishing rate.",
            "Check the link for loss and bandwidth, or publish less."),
        LIMITED_BY_CPU(Kind.NOTICE, Level.WARNING,
            "A member's engine limits the publishing rate.",
            "Give that member more CPU time, or publish less."),
        LIMITED_BY_SILENCE(Kind.NOTICE, Level.WARNING,
            "Publishing waits for a member that does not respond.",
            "Check that member and its network link."),
        RECEIPTS_DELAYED(Kind.NOTICE, Level.INFO,
            "Receipts have waited for a member for a second, within the last 10 s.",
            "Check that member's network link, CPU and listeners."),
        SERVER_SLOW(Kind.NOTICE, Level.INFO,
            "A request to a member has timed out or taken a second, within the last 10 s.",
            "Check that member's handlers and network link."),
        SERVER_AVOIDED(Kind.NOTICE, Level.INFO,
            "`requestAny` avoids a server after a timeout.",
            "Check that member's handler and network link."),

        // Delivery
        MEMBER_LAGGING(Kind.NOTICE, Level.WARNING,
            "A member trails so far that broadcasts and receipts no longer wait for it.",
            "Check its network link, CPU and readers, or publish less."),
        NODE_LAGGING(Kind.NOTICE, Level.WARNING,
            "This node trails a publisher too far, so it bypasses its caches and can miss messages.",
            "Check this node's network link, CPU and readers."),
        CATCHING_UP(Kind.NOTICE, Level.INFO,
            "The node is fetching messages that it has missed, and bypasses its caches.",
            "Wait."),
        MEMBER_LISTENER_IGNORED(Kind.NOTICE, Level.WARNING,
            "Because of `maxLag`, this node does not slow down for a member's listener.",
            "Speed the listener up, or publish less."),
        LISTENER_OVERRUN(Kind.NOTICE, Level.WARNING,
            "A listener has exceeded `maxLag` and skipped messages.",
            "Speed it up, publish less, or use a durable subscription."),
        SOURCE_ABSENT(Kind.NOTICE, Level.WARNING,
            "Catching up waits for an unreachable member that has the messages.",
            "Restart or reconnect that member with its journal."),
        CLIENT_GAP(Kind.REPORT, Level.ERROR,
            "A polling client without a gap handler has lost messages.",
            "Set a gap handler that recovers from the loss."),
        UNACKNOWLEDGED(Kind.REPORT, Level.ERROR,
            "No other member has acknowledged some messages.",
            "Restore the network, and publish the messages again."),
        CLOSED_UNACKNOWLEDGED(Kind.REPORT, Level.ERROR,
            "The node has closed with messages or writes that other members do not have.",
            "Wait for the receipts before closing, or increase `hearsay.closeTimeout`."),
        CLOSED_UNDELIVERED(Kind.REPORT, Level.ERROR,
            "A node has closed before its listeners or clients had received all messages.",
            "Avoid blocking in listeners, or use a durable subscription."),
        CLOSED_BEFORE_HANDOVER(Kind.REPORT, Level.ERROR,
            "The node has closed while a member was fetching messages or tables from it.",
            "Stop a node only after the others are ready."),
        OPERATIONS_FAILED(Kind.REPORT, Level.ERROR,
            "Operations without a future have failed.",
            "Correct the cause that the message names."),
        SLOW_LISTENER(Kind.NOTICE, Level.WARNING,
            "A listener slows its publishers down, or a direct callback delays the engine.",
            "Speed the callback up, or let it skip messages. If it is waiting for a sync, check the engine's health."),
        CALLBACK_DELAYED(Kind.NOTICE, Level.WARNING,
            "A callback is blocked or more than 5 s behind, but delays nothing else.",
            "Take a thread dump, and remove the blocking call."),
        TOPIC_PATTERN(Kind.NOTICE, Level.WARNING,
            "A subscribed topic name looks like a pattern, but is matched literally.",
            "Subscribe to `topicsWithPrefix` with the start of the names, without a wildcard."),
        CALLBACK_STALLED(Kind.PROBLEM, Level.ERROR,
            "A callback is blocked or far behind, and delays other work or loses messages.",
            "Take a thread dump. Remove the blocking call, speed the callback up, or let it skip messages."),
        STAGES_BLOCKED(Kind.PROBLEM, Level.ERROR,
            "Blocked stages of futures occupy all threads, so no future can complete.",
            "Run slow stages on your own executor, as with `thenAcceptAsync`."),
        ENGINE_STUCK(Kind.PROBLEM, Level.ERROR,
            "The engine's duty cycle does not run.",
            "Take a thread dump. Do not block the engine's thread, and run `engine.agent()` if you own it."),
        POLLING_FAILED(Kind.PROBLEM, Level.ERROR,
            "The node fails to poll its engine.",
            "Correct the logged error, which is usually a lack of memory."),
        ERRORS_DISCARDED(Kind.REPORT, Level.ERROR,
            "Errors or log records were discarded, because their handler was too slow.",
            "Avoid blocking in the error handler and the logger."),
        UNEXPECTED_ERROR(Kind.NOTICE, Level.ERROR,
            "The engine or the node has caught an exception, which the log shows.",
            "Correct the cause, or report it as a bug."),
        INVALIDATION_UNCONFIRMED(Kind.REPORT, Level.ERROR,
            "A cache invalidation was not confirmed in time.",
            "Check the members' health, or wait longer."),
        CACHE_CONFLICT(Kind.NOTICE, Level.WARNING,
            "Members evict each other's values, because they put them after a miss.",
            "Load values with `get(key, loader)` or `@Cacheable`."),
        AMBIGUOUS_CACHE_KEY(Kind.NOTICE, Level.WARNING,
            "Other members cannot identify the keys of a class, and invalidate all of them together.",
            "Use an ID or a record as the key, or supply a `KeyFunction`."),

        // Clients
        NOT_ATTACHED(Kind.PROBLEM, Level.INFO,
            "The node has lost its engine, or has reattached and is still restoring its tables.",
            "Start the engine. The log names the cause of the loss."),
        CLIENT_DISCONNECTED(Kind.REPORT, Level.ERROR,
            "A client has lost the connection to its engine.",
            "Restart the engine, and connect again unless the client reattaches."),
        CLIENT_MESSAGES_LOST(Kind.REPORT, Level.ERROR,
            "Messages of a closed client or of the Aeron bridge were lost.",
            "Correct the cause that the message names."),
        CLAIM_ABANDONED(Kind.REPORT, Level.ERROR,
            "A claim was neither committed nor aborted.",
            "Call `abort()` if the code between `tryClaim` and `commit` throws."),
        CLIENT_STALLED(Kind.NOTICE, Level.ERROR,
            "A client reads too slowly, so it skips messages.",
            "Poll more often, or create a client that never polls with `publishOnly(true)`."),
        ATTACH_FAILED(Kind.NOTICE, Level.ERROR,
            "A client cannot attach to the engine.",
            "Correct the cause that the message names."),
        RING_CORRUPT(Kind.NOTICE, Level.ERROR,
            "A ring buffer in shared memory was corrupt.",
            "Restart the client, and check that no other process writes to the engine directory."),

        // Tables
        TABLE_FULL(Kind.NOTICE, Level.ERROR,
            "The store has rejected an entry for lack of space.",
            "Remove keys, or increase `hearsay.tableLength` on all nodes."),
        COUNTERS_FULL(Kind.NOTICE, Level.ERROR,
            "The counters have no space for further keys, so new keys are rejected or are not shared.",
            "Count fewer keys, use a shorter window, or increase `hearsay.tableLength` on all nodes."),
        TABLE_NEARLY_FULL(Kind.NOTICE, Level.WARNING,
            "The tables use 80% of their capacity.",
            "Remove keys, or increase `hearsay.tableLength` on all nodes."),
        TABLES_PARTIAL(Kind.PROBLEM, Level.ERROR,
            "The node is missing table entries for which it has no space.",
            "Remove keys, or restart the node with a larger `hearsay.tableLength` and enough space in its directory."),
        TABLES_CATCHING_UP(Kind.NOTICE, Level.INFO,
            "The node was in a minority, and has yet to compare its tables with those of the others.",
            "Wait."),
        MEMBER_TABLES_PARTIAL(Kind.NOTICE, Level.INFO,
            "Another member is missing table entries for which it has no space.",
            "Restart that member with a larger `hearsay.tableLength`, or check its file system."),
        REMOVALS_FORGOTTEN(Kind.NOTICE, Level.WARNING,
            "The store has no space to remember all removals for an absent member.",
            "Restore the member, or increase `hearsay.tableLength`."),
        TOO_MANY_WRITERS(Kind.NOTICE, Level.ERROR,
            "The store has rejected an entry, because too many nodes have written.",
            "Remove or overwrite the keys that stopped nodes have written."),
        FUTURE_DATED_ENTRY(Kind.NOTICE, Level.WARNING,
            "A table entry is dated more than a second in the future.",
            "Check the clocks of all nodes."),
        SYNC_REFUSED(Kind.NOTICE, Level.INFO,
            "The node has had no capacity for a member's table sync, within the last 10 s.",
            "If this persists, investigate the members that hold the sessions."),
        NO_SYNC_SOURCE(Kind.REPORT, Level.ERROR,
            "The node has started without the tables, because no member may write tables.",
            "Keep a member with the `write-tables` permission running, or give it a journal."),
        SYNC_INCOMPLETE(Kind.REPORT, Level.ERROR,
            "Table entries are lost, because no running member has them.",
            "Write the missing entries again."),
        OUTDATED_KEYS_DELETED(Kind.REPORT, Level.ERROR,
            "The node has deleted keys after an absence that was longer than the record of removals.",
            "If the node was not absent for weeks, investigate the named member."),
        OUTDATED_KEYS_MERGED(Kind.REPORT, Level.ERROR,
            "The node has merged entries that are older than its record of removals.",
            "Check the tables for removed keys that have returned."),
        EPHEMERAL_ENTRIES_LOST(Kind.REPORT, Level.ERROR,
            "A client cannot restore its ephemeral entries after reattaching.",
            "Check the space and the authorization rules, and write the entries again."),

        // Storage
        JOURNAL_WRITE_FAILING(Kind.PROBLEM, Level.ERROR,
            "The journal cannot be written.",
            "Correct the I/O error that the message names."),
        DISK_WRITE_FAILED(Kind.NOTICE, Level.ERROR,
            "An index, a checkpoint or the tables' file cannot be written.",
            "Correct the I/O error that the message names."),
        DISK_NEARLY_FULL(Kind.NOTICE, Level.ERROR,
            "The journal removes messages early, because its volume is nearly full.",
            "Enlarge the volume, or reduce `hearsay.journalLength`."),
        DISK_HUNG(Kind.PROBLEM, Level.ERROR,
            "The journal's disk does not respond.",
            "Check the disk."),
        JOURNAL_DAMAGED(Kind.NOTICE, Level.ERROR,
            "A file of the journal is corrupt or missing.",
            "Check the disk, and run `hearsay journal verify`."),
        ENGINE_FILE_LOST(Kind.NOTICE, Level.WARNING,
            "An engine file was deleted, so other processes and tools cannot attach.",
            "Exclude the directory from automatic cleanup, and restart the node."),
        NO_ENGINE_DIRECTORY(Kind.NOTICE, Level.WARNING,
            "The engine runs without its directory, so other processes and tools cannot attach.",
            "Enlarge the file system, or set `hearsay.directory`."),
        JOURNAL_OUT_OF_MEMORY(Kind.NOTICE, Level.ERROR,
            "The journal has run out of heap.",
            "Increase the heap size."),
        FILE_DISK_FAILED(Kind.NOTICE, Level.ERROR,
            "A file store cannot store a file, for example because its disk is full.",
            "Free space, or correct the I/O error that the message names. The node keeps trying."),
        FILE_UNAVAILABLE(Kind.NOTICE, Level.ERROR,
            "No reachable member supplies the missing chunks of a file. The previous version stays in use.",
            "Restart a member that has the file, or put or remove the file again."),
        FILE_DAMAGED(Kind.NOTICE, Level.ERROR,
            "A file in the directory of a file store is damaged or was deleted, and is fetched again.",
            "Check the disk, and that the application does not modify the directory."),
        REPLAY_FAILED(Kind.REPORT, Level.ERROR,
            "A replay cannot read a part of the journal.",
            "Check the disk, and run `hearsay journal verify`."),
        LISTENER_FAILED(Kind.REPORT, Level.ERROR,
            "A callback, or the codec that decodes its message, has thrown an exception.",
            "Fix the cause that the stack trace shows."),
        DURABLE_DELAYED(Kind.NOTICE, Level.ERROR,
            "The listener of a durable subscription is blocked or slow.",
            "Take a thread dump. The journal retains the messages."),
        DURABLE_RETRYING(Kind.NOTICE, Level.INFO,
            "A durable subscription is retrying a message.",
            "Fix the listener, or set `maxAttempts`."),
        DURABLE_BEHIND(Kind.NOTICE, Level.INFO,
            "A durable subscription has a backlog in the journal, or has no listener.",
            "Wait, subscribe to it, or call `deleteDurableSubscription`."),
        CRASH_LOOP(Kind.REPORT, Level.ERROR,
            "The process keeps crashing at the same message of a durable subscription.",
            "Inspect the message with `hearsay journal print`."),

        // Security
        KEY_FILE_REFUSED(Kind.NOTICE, Level.ERROR,
            "The key files cannot be reloaded, so the current keys remain in use.",
            "Correct the file that the message names."),
        GUESSABLE_PASSPHRASE(Kind.NOTICE, Level.ERROR,
            "The passphrase file still lists a passphrase that is easy to guess.",
            "Finish the key rotation, and remove that passphrase."),
        CERTIFICATE_PROBLEM(Kind.NOTICE, Level.ERROR,
            "A certificate expires soon, or a certificate, CRL or rule file cannot be used.",
            "Renew or correct the file that the message names."),
        CERTIFICATE_INVALID(Kind.PROBLEM, Level.ERROR,
            "The node's certificate or its CA has expired or is revoked.",
            "Install a valid certificate."),
        UNVERIFIED_GAP(Kind.NOTICE, Level.WARNING,
            "A member has advertised messages that this node could not obtain or verify.",
            "If the publisher was not revoked, partitioned or killed, investigate that member."),
        UNAUTHORIZED_PUBLISHER(Kind.NOTICE, Level.ERROR,
            "A member publishes to a topic without permission.",
            "Add a rule on all nodes, or investigate that member."),
        UNAUTHORIZED_WRITER(Kind.NOTICE, Level.ERROR,
            "A member writes tables without permission.",
            "Add a rule on all nodes, or investigate that member."),
        UNAUTHORIZED_SERVER(Kind.NOTICE, Level.ERROR,
            "A member serves an endpoint without permission.",
            "Add a rule on all nodes, or investigate that member.");

        private final Kind kind;
        private final Level level;
        private final String meaning;
        private final String remedy;

        Code(final Kind kind, final Level level, final String meaning, final String remedy)
        {
            this.kind = kind;
            this.level = level;
            this.meaning = meaning;
            this.remedy = remedy;
        }

        public Kind kind()
        {
            return kind;
        }

        public Level level()
        {
            return level;
        }

        public String meaning()
        {
            return meaning;
        }

        public String remedy()
        {
            return remedy;
        }
    }

    private final Code code;
    private final long memberId;
    private final int topic;
    private long subject;
    private String detail = "";

    public Warning(final Code code, final String text)
    {
        this(code, 0, text);
    }

    /** Creates a warning whose cause is logged with its stack trace, which a network condition must avoid. */
    public Warning(final Code code, final String text, final Throwable cause)
    {
        this(code, text);
        initCause(cause);
    }

    public Warning(final Code code, final long memberId, final String text)
    {
        this(code, memberId, 0, text);
    }

    public Warning(final Code code, final long memberId, final int topic, final String text)
    {
        super(Printable.of(text));
        this.code = code;
        this.memberId = memberId;
        this.topic = topic;
        subject = memberId;
    }

    /** Removes the stack trace from a new exception that reports a network condition with a public type. */
    public static Throwable withoutStackTrace(final Throwable condition)
    {
        condition.setStackTrace(new StackTraceElement[0]);
        return condition;
    }

    /** Sets the {@link #subject()}, and returns this warning. */
    public Warning about(final long newSubject)
    {
        subject = newSubject;
        return this;
    }

    /** Uses the name of a file, a callback or the like as the {@link #subject()}, and returns this warning. */
    public Warning about(final String name)
    {
        return about(name.hashCode());
    }

    /**
     * Adds a text that only the log may show, and returns this warning. The status page is not authenticated, and the
     * message of an exception or the content of a file can contain secrets.
     */
    public Warning withDetail(final String text)
    {
        detail = Printable.of(text);
        return this;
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

    /** Returns the value that distinguishes conditions with the same code, which is the member's ID by default. */
    public long subject()
    {
        return subject;
    }

    /** Returns the message without the detail. */
    public String text()
    {
        return super.getMessage();
    }

    @Override
    public String getMessage()
    {
        return detail.isEmpty() ? text() : text() + " " + detail;
    }

    /** Puts the detail on a second line, because the status page shows the first line of each logged error. */
    @Override
    public String toString()
    {
        return getClass().getName() + ": " + text() + (detail.isEmpty() ? "" : "\n" + detail);
    }

    @Override
    public Throwable fillInStackTrace()
    {
        return this;
    }
}
