package io.hearsay.internal.core.options;

import java.util.Arrays;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.hearsay.internal.core.options.OptionType.CHOICE;
import static io.hearsay.internal.core.options.OptionType.FLAG;
import static io.hearsay.internal.core.options.OptionType.LIST;
import static io.hearsay.internal.core.options.OptionType.NAME;
import static io.hearsay.internal.core.options.OptionType.PATH;
import static io.hearsay.internal.core.options.OptionType.PATHS;
import static io.hearsay.internal.core.options.OptionType.TOKEN;
import static io.hearsay.internal.core.options.OptionType.TOKENS;

/**
 * Declares the key, type, default and description of every string-valued engine option, and whether the option is
 * stable across releases. {@link EngineOption} declares the numeric options.
 */
public enum EngineProperty
{
    BIND("bind", TOKEN, "0.0.0.0:7400", "Local address and port of the node. Port 0 selects a free port."),

    TRANSPORT("transport", CHOICE, "udp",
        "Network protocol between the nodes: udp, or tcp for networks that block UDP. Must be the same on all nodes."),

    ADVERTISE("advertise", TOKEN, "",
        "Address at which other nodes reach this node, if it differs from the bind address because of NAT, port " +
        "mapping or a proxy."),

    EXIT_DETECTION("exitDetection", FLAG, "true",
        "Detects the end of a member's process immediately, through idle TCP connections. With UDP, the node then " +
        "also listens on the TCP port with the same number. If false, the node neither watches nor can be watched."),

    MULTICAST("multicast", TOKEN, "",
        "IP multicast group for broadcast messages, such as 239.1.2.3:7401. Peers that multicast does not reach " +
        "receive unicast copies. Cannot be combined with certificates or TCP."),

    MULTICAST_INTERFACE("multicastInterface", TOKEN, "",
        "Network interface for multicast. Defaults to the interface of the bind address, or to the host's only " +
        "interface."),

    DISCOVERY("discovery", LIST, "",
        "Comma-separated sources of peer addresses: host[:port], jdbc, file:PATH, dns:NAME:PORT or dns:SERVICE."),

    DIRECTORY("directory", PATH, "",
        "Directory for the engine's shared-memory files. Defaults to a directory named after the node, under " +
        "/dev/shm if available."),

    NODE_NAME("nodeName", TOKEN, "",
        "Name of the node in the member list and for the --node-name option. By default, the name is derived " +
        "from the node's address."),

    ZONE("zone", TOKEN, "",
        "Name of the node's availability zone or site: up to 63 letters, digits, underscores, periods and hyphens. " +
        "A broadcast crosses to each other zone once."),
    TAGS("tags", OptionType.TAGS, "",
        "Key-value pairs of up to 512 bytes that are published in the member list, such as role=web,tier=1."),

    CLUSTER("cluster", NAME, "",
        "Cluster name, which is an input to key derivation. Nodes with different cluster names reject each other's " +
        "packets."),

    ALGORITHM("algorithm", TOKEN, "AES-256-OCB",
        "Cipher suite that encrypts and authenticates outgoing packets."),

    ACCEPTED_ALGORITHMS("acceptedAlgorithms", TOKENS, "",
        "Comma-separated cipher suites that are accepted in addition to hearsay.algorithm, for changing the suite " +
        "with rolling restarts."),

    KEY_FILE("keyFile", PATHS, "",
        "File with one cluster key per line, which only its owner may read. All keys are accepted, and the first is " +
        "used for sending. Changes take effect without a restart. Separate several files by commas."),

    PASSPHRASE_FILE("passphraseFile", PATH, "",
        "File with the cluster passphrase. It is protected and reloaded like a key file."),

    INSECURE("insecure", FLAG, "false",
        "Disables encryption and authentication if true. Any host on the network can then read and forge messages."),

    CERTIFICATES("certificates", PATH, "",
        "Directory with the PEM files tls.crt, tls.key, ca.crt and optionally ca.crl, which authenticate each node. " +
        "Changed files are reloaded. The cluster key is then optional."),

    ALLOWED_IDENTITIES("allowedIdentities", LIST, "",
        "Comma-separated patterns for the URI or DNS names of the certificates that may join, such as " +
        "spiffe://example.org/ns/prod/sa/*. By default, only this node's own name is allowed."),

    AUTHORIZATION_FILE("authorizationFile", PATH, "",
        "File with the rules that say which identities may publish, serve, invalidate caches and write tables. It " +
        "needs certificates, and is reloaded when it changes. By default, everything is allowed."),

    JOURNAL("journal", PATH, "",
        "Dedicated directory in which messages are persisted. The journal is disabled if this option is empty."),

    JOURNAL_SYNC("journalSync", CHOICE, "interval",
        "Policy for flushing the journal to disk: none, interval or batch."),

    METRICS("metrics", TOKEN, "",
        "Address and TCP port at which the node serves its status page, health probes and Prometheus metrics, such " +
        "as 127.0.0.1:9100. Needs io.hearsay:hearsay-monitoring."),
    WARM_UP("warmUp", FLAG, "true",
        "Lets the first Hearsay node in a JVM run a private two-node cluster on the loopback interface for about a " +
        "second, so that the JIT compiler has compiled the message path before the application uses it. " +
        "The first engine with an external agent or an idle strategy runs a shorter warm-up during its launch."),

    IDLE_STRATEGY("idleStrategy", CHOICE, "blocking",
        "Idle strategy of the engine thread: blocking, backoff, sleeping, yielding or spinning.");

    private static final Set<EngineProperty> SUPPORTED = EnumSet.of(
        BIND, TRANSPORT, ADVERTISE, MULTICAST, DISCOVERY, DIRECTORY, NODE_NAME, ZONE, TAGS, CLUSTER, ALGORITHM,
        ACCEPTED_ALGORITHMS, KEY_FILE, PASSPHRASE_FILE, INSECURE, CERTIFICATES, ALLOWED_IDENTITIES, AUTHORIZATION_FILE,
        JOURNAL, JOURNAL_SYNC, METRICS, IDLE_STRATEGY, EXIT_DETECTION);

    /** Also matches a key in another letter case, or after the byte order mark of a properties file. */
    private static final Pattern OPTION_KEY = Pattern.compile("(?i)\\W*hearsay\\.([^.]*|tags\\..*)");

    private final String name;
    private final OptionType type;
    private final String defaultValue;
    private final String explanation;

    EngineProperty(final String name, final OptionType type, final String defaultValue, final String explanation)
    {
        this.name = name;
        this.type = type;
        this.defaultValue = defaultValue;
        this.explanation = explanation;
    }

    /**
     * Checks that every key with the prefix {@code hearsay.} is a known option, because a misspelled option would
     * otherwise be ignored silently. Keys with a second dot, such as {@code hearsay.sim.seed}, are not checked.
     *
     * @throws IllegalArgumentException if a key is unknown. The message suggests a similar key.
     */
    public static void requireKnown(final Collection<String> keys)
    {
        keys.stream()
            .filter(OPTION_KEY.asMatchPredicate())
            .filter(key -> !key.equals("hearsay.enabled")) // The Spring Boot starter reads this property.
            .forEach(EngineProperty::requireKnown);
    }

    /**
     * Checks that a text or numeric option with this key exists.
     *
     * @throws IllegalArgumentException if the key is unknown. The message suggests a similar key.
     */
    public static void requireKnown(final String key)
    {
        final List<String> known = Stream.concat(
            Arrays.stream(values()).map(EngineProperty::key),
            Arrays.stream(EngineOption.values()).map(EngineOption::key)).toList();
        if (!known.contains(key))
        {
            // Users of other libraries expect these names.
            final String intended = switch (key)
            {
                case "hearsay.seeds" -> DISCOVERY.key();
                case "hearsay.name" -> NODE_NAME.key();
                default -> key.startsWith(TAGS.key()) ? TAGS.key() : key.replaceAll("[^A-Za-z.]", "");
            };
            throw new IllegalArgumentException(key + " is not a known option. " + known.stream()
                .filter(other -> isSimilar(other, intended) || isSimilar(other, EngineOption.PREFIX + intended))
                .findFirst().map(similar -> "Did you mean " + similar + "?")
                .orElse("Run 'hearsay node --help-options' to list the options."));
        }
    }

    /** Returns true if two option names differ in at most two adjacent characters, ignoring case. */
    private static boolean isSimilar(final String one, final String other)
    {
        final String a = one.toLowerCase(Locale.ROOT);
        final String b = other.toLowerCase(Locale.ROOT);
        final int shorter = Math.min(a.length(), b.length());
        int start = 0;
        while (start < shorter && a.charAt(start) == b.charAt(start))
        {
            start++;
        }
        int end = 0;
        while (end < shorter - start && a.charAt(a.length() - 1 - end) == b.charAt(b.length() - 1 - end))
        {
            end++;
        }

        return Math.max(a.length(), b.length()) - start - end <= 2;
    }

    /** Returns the system property that sets this option, for example {@code hearsay.bind}. */
    public String key()
    {
        return EngineOption.PREFIX + name;
    }

    public OptionType type()
    {
        return type;
    }

    /** Returns this option's default value, which may be an empty string. */
    public String defaultValue()
    {
        return defaultValue;
    }

    public String explanation()
    {
        return explanation;
    }

    /** Returns true if this option is stable across releases, or false if it is a diagnostic option that may change. */
    public boolean isSupported()
    {
        return SUPPORTED.contains(this);
    }
}
