package io.hearsay;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import io.hearsay.internal.host.Arguments;
import org.agrona.concurrent.IdleStrategy;

/**
 * Configures a {@link Hearsay} node. Each setter overrides the corresponding <code>hearsay.*</code> system property. A
 * node needs a {@linkplain #keyFile key}, a {@linkplain #passphrase passphrase} or
 * {@linkplain #certificates certificates}, and all but the first node of a cluster need
 * {@linkplain #discovery(String...) seeds}. An invalid value causes an {@link IllegalArgumentException} in its setter
 * or in {@link #build()}. A builder creates one node and is not thread-safe.
 * {@link io.hearsay.engine.GossipEngine#configure} sets the options of the engine thread.
 */
public interface HearsayBuilder
{
    /** The network protocol between the nodes of a cluster. */
    enum Transport
    {
        /** Sends each packet as a datagram. */
        UDP,

        /** Sends the packets through connections, for networks that block UDP. */
        TCP
    }

    /** The policy for flushing the journal to disk. */
    enum JournalSync
    {
        /** Leaves flushing to the operating system. */
        NONE,

        /** Flushes periodically in the background. */
        INTERVAL,

        /** Flushes continuously in the background. Deliveries and receipts do not wait for a flush. */
        BATCH
    }

    /**
     * Sets the name that identifies this node in member lists and tools. The default is its address.
     *
     * @param name 1 to 100 letters, digits, underscores, hyphens or dots, not starting with a dot.
     * @return this builder.
     */
    default HearsayBuilder nodeName(final String name)
    {
        return option(EngineProperty.NODE_NAME.key(), name);
    }

    /**
     * Sets the local address, which is <code>0.0.0.0:7400</code> by default.
     *
     * @param address the address as <code>host:port</code>. Port 0 selects a free port.
     * @return this builder.
     */
    default HearsayBuilder bind(final String address)
    {
        return option(EngineProperty.BIND.key(), address);
    }

    /**
     * Sets the network protocol, which is {@link Transport#UDP} by default. TCP excludes {@link #multicast}.
     *
     * @param transport the protocol, which must be the same on all nodes.
     * @return this builder.
     */
    default HearsayBuilder transport(final Transport transport)
    {
        Objects.requireNonNull(transport, "transport");
        return option(EngineProperty.TRANSPORT.key(), transport.name().toLowerCase(Locale.ROOT));
    }

    /**
     * Sets the address at which other nodes reach this node, if NAT or port mapping changes it.
     *
     * @param address the address as <code>host:port</code>, which must not be a wildcard such as <code>0.0.0.0</code>.
     * @return this builder.
     */
    default HearsayBuilder advertise(final String address)
    {
        return option(EngineProperty.ADVERTISE.key(), address);
    }

    /**
     * Sets whether the end of a member's process is detected immediately, instead of after the
     * {@linkplain #peerTimeout peer timeout}. Members watch each other through idle TCP connections, so a node that
     * uses UDP also listens on the TCP port with the same number.
     *
     * @param isEnabled false to leave that TCP port free. The node then neither watches other members nor can be
     *     watched. The default is true.
     * @return this builder.
     */
    default HearsayBuilder exitDetection(final boolean isEnabled)
    {
        return option(EngineProperty.EXIT_DETECTION.key(), String.valueOf(isEnabled));
    }

    /**
     * Adds nodes through which this node joins the cluster. One reachable seed is enough. The sources of all calls
     * together override <code>hearsay.discovery</code>.
     *
     * @param sources entries in the form <code>host:port</code>, <code>file:PATH</code>, <code>dns:NAME:PORT</code>
     *     or <code>dns:SERVICE</code>. A host without a port has the port 7400.
     * @return this builder.
     */
    HearsayBuilder discovery(String... sources);

    /**
     * Adds a custom source of addresses, which is used in addition to the {@linkplain #discovery(String...) seeds}.
     *
     * @param discovery the source.
     * @return this builder.
     */
    HearsayBuilder discovery(Discovery discovery);

    /**
     * Finds the other nodes through the database table <code>hearsay_discovery</code>, in addition to the
     * seeds. The node borrows a connection every two seconds to register its advertised address. If
     * the table or a permission is missing, the node reports the statement to run and keeps retrying.
     *
     * @param dataSource the database that all nodes share. Close it after the node, which deletes its row.
     * @return this builder.
     */
    HearsayBuilder jdbcDiscovery(DataSource dataSource);

    /**
     * Sends broadcasts to an IP multicast group. Members that it does not reach receive unicast copies. A node that
     * has both this option and {@link #certificates} fails to start.
     *
     * @param group the group as <code>address:port</code>.
     * @return this builder.
     */
    default HearsayBuilder multicast(final String group)
    {
        return option("hearsay.multicast", group);
    }

    /**
     * Sets the initial {@linkplain Member#tags() tags} of this node, such as its role.
     *
     * @param tags the tags, as described for {@link Hearsay#updateTags}.
     * @return this builder.
     */
    default HearsayBuilder tags(final Map<String, String> tags)
    {
        Arguments.requireElements(tags, "tags");
        return option(EngineProperty.TAGS.key(), OptionText.ofTags(tags));
    }

    /**
     * Sets the availability zone or site of this node. A broadcast crosses to each other zone once and is relayed from
     * there, and a node requests missing messages within its zone first. Nodes without a zone form one zone.
     *
     * @param name at most 63 letters, digits or the characters <code>_.-</code>. Any other name fails the build of the
     *             node with an {@link IllegalArgumentException}.
     * @return this builder.
     */
    default HearsayBuilder zone(final String name)
    {
        return option("hearsay.zone", name);
    }

    /**
     * Sets the cluster name. Nodes with different cluster names reject each other even if they share a key.
     *
     * @param name the name, which is empty by default. It must not have spaces or quotation marks around it.
     * @return this builder.
     */
    default HearsayBuilder cluster(final String name)
    {
        return option(EngineProperty.CLUSTER.key(), name);
    }

    /**
     * Sets the cluster key. During a key rotation, all given keys are accepted and the first is used for sending.
     *
     * @param files files created by <code>hearsay keygen</code>, which only their owner may read.
     * @return this builder.
     */
    HearsayBuilder keyFile(Path... files);

    /**
     * Sets the cluster key from memory, for example from a secret store.
     *
     * @param key the 32-byte key, which is copied. See {@link io.hearsay.engine.GossipEngine.Context#key}.
     * @return this builder.
     * @throws IllegalArgumentException if the key has the wrong length.
     */
    HearsayBuilder key(byte[] key);

    /**
     * Sets the passphrase from which the cluster key is derived. Requires Bouncy Castle.
     *
     * @param passphrase the passphrase, which must be the same on all nodes.
     * @return this builder.
     */
    HearsayBuilder passphrase(String passphrase);

    /**
     * Sets the file from which the {@linkplain #passphrase passphrase} is read.
     *
     * @param file a file that only its owner may access. It contains either one passphrase, or one line
     *     {@code passphrase="..."} for each passphrase. Lines that start with {@code "# "} are comments.
     * @return this builder.
     */
    HearsayBuilder passphraseFile(Path file);

    /**
     * Disables encryption and authentication. Any host on the network can then read and forge messages.
     *
     * @param isInsecure true to run without a key. The default is false.
     * @return this builder.
     */
    HearsayBuilder insecure(boolean isInsecure);

    /**
     * Sets the cipher suite for outgoing packets, which is <code>AES-256-OCB</code> by default.
     *
     * @param name the name of the suite, as listed in the security guide.
     * @return this builder.
     */
    default HearsayBuilder algorithm(final String name)
    {
        return option("hearsay.algorithm", name);
    }

    /**
     * Sets further cipher suites to accept, for changing the suite with rolling restarts.
     *
     * @param names the names of the suites.
     * @return this builder.
     */
    default HearsayBuilder acceptedAlgorithms(final String... names)
    {
        Arguments.requireElements(names, "names");
        return option("hearsay.acceptedAlgorithms", String.join(",", names));
    }

    /**
     * Authenticates nodes by X.509 certificates, which makes the cluster key optional. Requires Bouncy Castle.
     * <p>
     * The directory has the layout of a Kubernetes TLS secret: <code>tls.crt</code> is the certificate chain,
     * <code>tls.key</code> is its unencrypted ECDSA, Ed25519 or RSA key, and <code>ca.crt</code> has the trusted CAs. A
     * CRL in the optional file <code>ca.crl</code> spreads to all nodes. Changed files are reloaded within a second.
     *
     * @param directory the directory with the PEM files.
     * @return this builder.
     * @see Member#identity()
     */
    default HearsayBuilder certificates(final Path directory)
    {
        Objects.requireNonNull(directory, "directory");
        return option(EngineProperty.CERTIFICATES.key(), directory.toString());
    }

    /**
     * Sets the identities that may join a cluster with {@link #certificates}. By default, only certificates with the
     * same identity as this node's own are accepted, which suits the replicas of one service.
     *
     * @param patterns the URI or DNS names, which must include this node's. <code>*</code> matches within one label
     *     of a host name or one segment of a path, and <code>**</code> matches across labels or segments. The host and
     *     the path of a URI are matched separately. A pattern without a scheme matches only DNS names, except that the
     *     pattern <code>**</code> matches every identity.
     * @return this builder.
     */
    default HearsayBuilder allowedIdentities(final String... patterns)
    {
        Arguments.requireElements(patterns, "patterns");
        return option("hearsay.allowedIdentities", String.join(",", patterns));
    }

    /**
     * Sets the file whose rules say which identities may publish to a topic, serve an endpoint, invalidate a cache and
     * write tables. It needs {@link #certificates}, and is reloaded when it changes. By default, everything is allowed.
     * An operation of this node that violates the rules fails with a {@link NotAuthorizedException}.
     *
     * @param file the file, which should be the same on all nodes. Its format is in CERTIFICATES.md.
     * @return this builder.
     */
    default HearsayBuilder authorizationFile(final Path file)
    {
        Objects.requireNonNull(file, "file");
        return option(EngineProperty.AUTHORIZATION_FILE.key(), file.toString());
    }

    /**
     * Sets the directory for the engine's shared-memory files. The default is named after the node.
     *
     * @param directory the directory, which should be on a memory file system.
     * @return this builder.
     */
    default HearsayBuilder directory(final Path directory)
    {
        Objects.requireNonNull(directory, "directory");
        return option(EngineProperty.DIRECTORY.key(), directory.toString());
    }

    /**
     * Stores messages and tables on disk, so that a restarted node keeps its tables and resumes its
     * {@linkplain SubscriptionOptions#durable(String) durable subscriptions}. Requires Chronicle Bytes.
     *
     * @param directory a directory that is used only for this journal.
     * @return this builder.
     */
    default HearsayBuilder journal(final Path directory)
    {
        Objects.requireNonNull(directory, "directory");
        return option(EngineProperty.JOURNAL.key(), directory.toString());
    }

    /**
     * Sets when the journal is flushed to disk. The default is {@link JournalSync#INTERVAL}.
     *
     * @param policy the policy.
     * @return this builder.
     */
    default HearsayBuilder journalSync(final JournalSync policy)
    {
        Objects.requireNonNull(policy, "policy");
        return option("hearsay.journalSync", policy.name().toLowerCase(Locale.ROOT));
    }

    /**
     * Serves the status page, health probes and Prometheus metrics over HTTP. This requires
     * <code>io.hearsay:hearsay-monitoring</code>.
     *
     * @param address the local address and TCP port, such as <code>127.0.0.1:9100</code>.
     * @return this builder.
     */
    default HearsayBuilder metrics(final String address)
    {
        return option(EngineProperty.METRICS.key(), address);
    }

    /**
     * Sets the journal size above which the oldest segments are deleted, which is 8 GiB by default.
     *
     * @param bytes the size in bytes, at least 192 MiB. It includes up to 128 MiB of preallocated space.
     * @return this builder.
     */
    default HearsayBuilder journalLength(final long bytes)
    {
        return option("hearsay.journalLength", String.valueOf(bytes));
    }

    /**
     * Sets the age after which journal segments are deleted. There is no limit by default.
     *
     * @param age the age, or zero for no limit.
     * @return this builder.
     */
    default HearsayBuilder journalAge(final Duration age)
    {
        Objects.requireNonNull(age, "age");
        return option("hearsay.journalAge", TimeUnit.NANOSECONDS.convert(age) + "ns");
    }

    /**
     * Sets the time without packets after which a member is considered failed, which is 5 s by default.
     *
     * @param timeout the time, from 10 ms to 1 h.
     * @return this builder.
     */
    default HearsayBuilder peerTimeout(final Duration timeout)
    {
        Objects.requireNonNull(timeout, "timeout");
        return option("hearsay.peerTimeout", TimeUnit.NANOSECONDS.convert(timeout) + "ns");
    }

    /**
     * Sets how long a live member may acknowledge nothing before receipts fail, which is 10 s by default.
     *
     * @param timeout the time, from 10 ms to 1 h.
     * @return this builder.
     */
    default HearsayBuilder deliveryTimeout(final Duration timeout)
    {
        Objects.requireNonNull(timeout, "timeout");
        return option("hearsay.deliveryTimeout", TimeUnit.NANOSECONDS.convert(timeout) + "ns");
    }

    /**
     * Sets how long a closing node waits for its messages to be acknowledged, which is 5 s by default.
     *
     * @param timeout the time, at most 1 h.
     * @return this builder.
     */
    default HearsayBuilder closeTimeout(final Duration timeout)
    {
        Objects.requireNonNull(timeout, "timeout");
        return option("hearsay.closeTimeout", TimeUnit.NANOSECONDS.convert(timeout) + "ns");
    }

    /**
     * Sets how many members must have a message or table write for its receipt to succeed. A node that reaches fewer is
     * in a minority, where it also bypasses its caches and is not {@linkplain Hearsay#isOldest() the oldest}.
     *
     * @param count the number of members, including this node. The default of 0 requires half of the members. With 1, a
     *     partitioned node acts as the whole cluster.
     * @return this builder.
     */
    default HearsayBuilder minMembers(final int count)
    {
        return option(EngineOption.MIN_MEMBERS.key(), String.valueOf(count));
    }

    /**
     * Lets the majority continue at full speed beside a member that stays slow. Broadcasts and receipts stop
     * waiting for a minority that trails by this time, which can then get gaps. Use the same value on all nodes.
     *
     * @param lag a time from 50 ms to 1 h, or zero (the default) to slow down for every member that can keep up
     *     within <code>deliveryTimeout</code>.
     * @return this builder.
     */
    default HearsayBuilder maxLag(final Duration lag)
    {
        Objects.requireNonNull(lag, "lag");
        return option(EngineOption.MAX_LAG.key(), TimeUnit.NANOSECONDS.convert(lag) + "ns");
    }

    /**
     * Sets the size of the log that retains messages for delivery and repair, which is 16 MiB by default.
     *
     * @param bytes a power of two from 64 KiB to 1 GiB.
     * @return this builder.
     */
    default HearsayBuilder logLength(final long bytes)
    {
        return option(EngineOption.LOG_LENGTH.key(), String.valueOf(bytes));
    }

    /**
     * Sets the size of the buffer between this node and its engine, which is 2 MiB by default. A message can have half
     * of this size, and at most 16 MiB.
     *
     * @param bytes a power of two from 64 KiB to 1 GiB.
     * @return this builder.
     */
    default HearsayBuilder publicationRingLength(final int bytes)
    {
        return option(EngineOption.PUBLICATION_RING_LENGTH.key(), String.valueOf(bytes));
    }

    /**
     * Sets what the engine thread does while it has no work. By default, it blocks and uses no CPU time. Agrona's
     * {@link org.agrona.concurrent.BusySpinIdleStrategy} has the lowest latency, and occupies a core.
     *
     * @param strategy the idle strategy, which must not be shared with another engine.
     * @return this builder.
     */
    HearsayBuilder idleStrategy(IdleStrategy strategy);

    /**
     * Sets the size to which the storage of all tables can grow, which is 64 MiB by default. Entries can use half
     * of it.
     *
     * @param bytes a power of two from 64 KiB to 1 GiB.
     * @return this builder.
     */
    default HearsayBuilder tableLength(final long bytes)
    {
        return option("hearsay.tableLength", String.valueOf(bytes));
    }

    /**
     * Sets any option from the reference, including the diagnostic options.
     *
     * @param key the name of the system property, such as <code>hearsay.maxPeers</code>.
     * @param text the value, in the format of the system property.
     * @return this builder.
     */
    HearsayBuilder option(String key, String text);

    /**
     * Uses an engine that is already running, usually in another process on the same machine, instead of starting
     * one. The node shares that engine's membership and tables. If the engine restarts, the node reattaches, reads its
     * last copy of the tables until the engine has synced, and restores its ephemeral entries and endpoints.
     * Only {@link #errorHandler} and {@link #maxBlockTime} can be combined with this option.
     *
     * @param directory the engine's directory.
     * @return this builder.
     */
    HearsayBuilder attach(Path directory);

    /**
     * Sets how long publishing, table writes and requests may block during back pressure. The default of 10 s
     * outlasts the detection of a crashed member. The time also limits how long a {@link Table} read waits for the
     * initial copy.
     *
     * @param time the time, at most 366 days, or zero to fail instead of blocking.
     * @return this builder.
     */
    default HearsayBuilder maxBlockTime(final Duration time)
    {
        Objects.requireNonNull(time, "time");
        return option(EngineOption.MAX_BLOCK_TIME.key(), TimeUnit.NANOSECONDS.convert(time) + "ns");
    }

    /**
     * Sets the handler for failed callbacks, gaps, rejected operations and problems of the engine. By default, they
     * are logged to the {@link System.Logger} named "io.hearsay".
     *
     * @param handler runs on a dedicated thread, and may block or throw.
     * @return this builder.
     */
    HearsayBuilder errorHandler(Consumer<? super Throwable> handler);

    /**
     * Creates the node without starting it. The node opens no sockets or files until {@link Hearsay#start()}.
     *
     * @return the new node.
     * @throws IllegalArgumentException if an option is invalid, or options conflict with each other.
     * @throws IllegalStateException if this builder has already created a node.
     */
    Hearsay build();
}
