package io.hearsay.internal.core.config;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Text options of an engine with their defaults and explanations. The numeric ones are {@link EngineOption}. */
public enum EngineProperty
{
    BIND("bind", "0.0.0.0:7400", "address and port that the node receives at; port 0 takes a free one"),

    ADVERTISE(
        "advertise",
        "",
        "address that others reach the node at, if it is another one (NAT, containers); not looked for"),

    MULTICAST(
        "multicast",
        "",
        "group for messages to everybody, such as 239.1.2.3:7401; peers that do not hear it get copies"),

    MULTICAST_INTERFACE(
        "multicastInterface",
        "",
        "network interface for the group; empty = the one with the bound address, or the only one"),

    DISCOVERY(
        "discovery",
        "",
        "who the other nodes are, separated by commas: host:port, file:PATH, dns:NAME:PORT, dns:SERVICE"),

    DIRECTORY("directory", "", "directory of the engine; empty = from the node's name, in memory if possible"),

    NODE_NAME("nodeName", "", "name that others see, and that tools on this machine take; empty = from the port"),

    METADATA("metadata", "", "text of up to 1 024 bytes that other nodes see beside the name, such as zone=a"),

    CLUSTER("cluster", "", "name of the cluster, part of its key: nodes with different names do not hear each other"),

    ALGORITHM("algorithm", "AES-256-OCB", "how packets are protected"),

    ACCEPTED_ALGORITHMS(
        "acceptedAlgorithms",
        "",
        "algorithms accepted beside hearsay.algorithm, separated by commas, while the cluster changes it"),

    KEY_FILE(
        "keyFile",
        "",
        "file that holds the cluster's key, readable by its owner alone; several, separated by commas, " +
        "while the cluster changes its key: all are accepted, the first is used for sending"),

    PASSPHRASE_FILE("passphraseFile", "", "file whose first line is the passphrase, readable by its owner alone"),

    INSECURE("insecure", "false", "true = clear text without any key: anybody can read, forge and change messages"),

    IDENTITY(
        "identity",
        "",
        "file that holds this node's own key, see 'keygen --identity'; empty = who has the cluster's key is trusted"),

    TRUST("trust", "", "file with the list of members that the operator signed; goes with hearsay.identity"),

    ORIGIN_AUTHENTICATION(
        "originAuthentication",
        "true",
        "false = members trust each other not to publish in another's name; the same on all of them"),

    JOURNAL("journal", "", "directory of the journal, of its own; empty = no journal"),

    JOURNAL_SYNC("journalSync", "interval", "none, interval or batch: when the journal is forced to the disk"),

    IDLE_STRATEGY("idleStrategy", "backoff", "backoff, sleeping, yielding or spinning, for the engine's own thread");

    private final String name;
    private final String defaultValue;
    private final String explanation;

    EngineProperty(final String name, final String defaultValue, final String explanation)
    {
        this.name = name;
        this.defaultValue = defaultValue;
        this.explanation = explanation;
    }

    /**
     * Checks that all system properties with the prefix {@code hearsay.} are options, since a mistyped one would have
     * no effect. Those with another dot, such as {@code hearsay.sim.seed}, are not checked.
     *
     * @throws IllegalArgumentException naming the first unknown one, and the one that may be meant.
     */
    public static void requireKnown(final Collection<String> keys)
    {
        keys.stream()
            .filter(key -> key.startsWith(EngineOption.PREFIX) && key.indexOf('.', EngineOption.PREFIX.length()) < 0)
            .forEach(EngineProperty::requireKnown);
    }

    /**
     * Checks that there is a text or numeric option with this key.
     *
     * @throws IllegalArgumentException naming the one that may be meant.
     */
    public static void requireKnown(final String key)
    {
        final List<String> known = Stream.concat(
            Arrays.stream(values()).map(EngineProperty::key),
            Arrays.stream(EngineOption.values()).map(EngineOption::key)).toList();
        if (!known.contains(key))
        {
            throw new IllegalArgumentException(key + " is no option: " + known.stream()
                .filter(other -> isSimilar(other, key) || isSimilar(other, EngineOption.PREFIX + key))
                .findFirst().map(meant -> "write " + meant).orElse("'hearsay node --help' lists them"));
        }
    }

    /** Whether two keys differ in case, or in at most two adjacent characters: a typical mistake. */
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

    /** System property of this option, for example {@code hearsay.bind}. */
    public String key()
    {
        return EngineOption.PREFIX + name;
    }

    /** Value if the option is not set; may be empty. */
    public String defaultValue()
    {
        return defaultValue;
    }

    /** Explanation in one line. */
    public String explanation()
    {
        return explanation;
    }
}
