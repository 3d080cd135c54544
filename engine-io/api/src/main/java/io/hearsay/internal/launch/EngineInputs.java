package io.hearsay.internal.launch;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import javax.sql.DataSource;

import io.hearsay.Discovery;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import io.hearsay.internal.core.options.OptionType;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.discovery.AddressSource;
import io.hearsay.internal.discovery.Discoveries;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.journal.JournalContext;
import io.hearsay.internal.journal.SyncPolicy;
import io.hearsay.internal.keys.NodeCredentials;
import io.hearsay.internal.net.LocalAddress;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.JvmFlags;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Holds and validates the options and dependencies of an engine. Each option is initialized from its system property
 * and can be overridden by a setter. {@link OptionText} reads only the text that prevails.
 */
public final class EngineInputs
{
    /** The options that supply a key source, as the setters for keys and passphrases do. */
    public static final List<EngineProperty> KEY_OPTIONS =
        List.of(EngineProperty.KEY_FILE, EngineProperty.PASSPHRASE_FILE, EngineProperty.INSECURE);

    private static final Pattern NODE_NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,99}");
    private static final Pattern DATABASE_URL = Pattern.compile("(?i)\\bjdbc:[a-z]|(?<!file)://.*[@?]");
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);
    private static final long MAX_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int SPINS = 10;
    private static final int YIELDS = 5;

    final Host host = Host.CURRENT.get();
    final Settings settings = new Settings();
    final ClusterSecret secret = new ClusterSecret();
    /** Is true if the key is random, so that the node cannot pass its journal's contents to any cluster. */
    boolean isIsolated;
    boolean hasWarmUp;
    boolean usesTcp;
    boolean hasExitDetection;
    Algorithm algorithm;
    Set<Algorithm> accepted;
    String nodeName;
    Path directory;
    /** The journal options, or null if the journal is disabled. */
    JournalContext journal;
    NanoClock journalClock = host;
    /** The discovery sources that the application supplied. */
    final List<Discovery> customDiscoveries = new ArrayList<>();
    boolean hasJdbcDiscovery;
    Supplier<DataSource> database;
    List<AddressSource> discovery;
    AddressSource advertised;
    /** The idle strategy of the engine thread, or null if that thread blocks. */
    IdleStrategy idleStrategy;
    ThreadFactory threadFactory;
    ErrorHandler errorHandler;
    UnaryOperator<PacketTransport> transportDecorator = UnaryOperator.identity();
    Long seed;
    boolean isExternalAgent;

    private final Map<EngineProperty, String> texts = new EnumMap<>(EngineProperty.class);
    /** The options for a key source that were set while a setter had already supplied a key source. */
    private final Set<EngineProperty> lateKeyOptions = EnumSet.noneOf(EngineProperty.class);
    private final Set<String> addedSeeds = new LinkedHashSet<>();
    private Stage stage = Stage.OPEN;

    private enum Stage
    {
        OPEN, CONCLUDED, USED
    }

    public EngineInputs(final Function<String, String> properties)
    {
        JvmFlags.require();
        settings.load(properties);
        for (final EngineProperty option : EngineProperty.values())
        {
            final String text = properties.apply(option.key());
            if (text != null)
            {
                texts.put(option, text.trim()); // Even for a cluster's name, which other sources must not pad.
            }
        }
    }

    /** Sets an option from a string in the same format as its system property. */
    public void set(final String key, final String text)
    {
        EngineProperty.requireKnown(key);
        Objects.requireNonNull(text, key);
        settings.load(other -> other.equals(key) ? text : null);
        Arrays.stream(EngineProperty.values())
            .filter(option -> option.key().equals(key)).forEach(option -> texts.put(option, text));
        if (secret.count() > 0)
        {
            KEY_OPTIONS.stream().filter(option -> option.key().equals(key)).forEach(lateKeyOptions::add);
        }
        if (EngineProperty.DISCOVERY.key().equals(key))
        {
            addedSeeds.clear();
        }
        else if (EngineProperty.IDLE_STRATEGY.key().equals(key))
        {
            idleStrategy = null;
        }
    }

    /** Adds seeds to those of earlier calls. Together, they override the value of the property. */
    public void discovery(final String... sources)
    {
        addedSeeds.addAll(List.of(sources));
        texts.put(EngineProperty.DISCOVERY, String.join(",", addedSeeds));
    }

    public void discovery(final Discovery source)
    {
        customDiscoveries.add(Objects.requireNonNull(source, "discovery"));
    }

    public void jdbcDiscovery(final DataSource source)
    {
        Objects.requireNonNull(source, "dataSource");
        database = () -> source;
        hasJdbcDiscovery = true;
    }

    /** Offers a framework's database, which is requested at the launch if the discovery option lists "jdbc". */
    public void defaultDatabase(final Supplier<DataSource> source)
    {
        if (database == null)
        {
            database = source;
        }
    }

    public void passphrase(final char[] passphrase)
    {
        secret.passphrase = passphrase.clone();
    }

    public void passphraseFile(final Path file)
    {
        secret.passphraseFile = resolve(EngineProperty.PASSPHRASE_FILE, file);
    }

    public void key(final byte[] key)
    {
        secret.key = ClusterKey.take(key.clone());
        isIsolated = false;
    }

    public void keyFile(final Path... files)
    {
        secret.keyFiles = Arrays.stream(files).map(file -> resolve(EngineProperty.KEY_FILE, file)).toList();
    }

    public void insecure(final boolean isInsecure)
    {
        secret.isInsecure = isInsecure;
        texts.put(EngineProperty.INSECURE, String.valueOf(isInsecure));
    }

    public void idleStrategy(final IdleStrategy strategy)
    {
        idleStrategy = Objects.requireNonNull(strategy, "idleStrategy");
    }

    public void threadFactory(final ThreadFactory factory)
    {
        threadFactory = Objects.requireNonNull(factory, "threadFactory");
    }

    public void errorHandler(final ErrorHandler handler)
    {
        errorHandler = Objects.requireNonNull(handler, "errorHandler");
    }

    public void externalAgent(final boolean isExternal)
    {
        isExternalAgent = isExternal;
    }

    /** Removes the key sources and the discovery that were set in code, and sets a key that no other node has. */
    public void isolate()
    {
        final byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        secret.clear();
        lateKeyOptions.clear();
        key(key);
        isIsolated = true;
        customDiscoveries.clear();
        hasJdbcDiscovery = false;
    }

    public Settings settings()
    {
        return settings;
    }

    /** Returns the application's error handler, or null. */
    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    public Algorithm algorithm()
    {
        return algorithm;
    }

    /** Returns true if the concluded options have any discovery source. */
    public boolean hasDiscovery()
    {
        return hasJdbcDiscovery || !discovery.isEmpty();
    }

    public boolean hasWarmUp()
    {
        return hasWarmUp;
    }

    public boolean isExternalAgent()
    {
        return isExternalAgent;
    }

    /** Returns true if the application decides how the engine idles, which shows that it cares about latency. */
    public boolean hasCustomIdling()
    {
        return isExternalAgent || idleStrategy != null;
    }

    /** Returns the value of an option, or throws an {@link IllegalArgumentException} if its text is ambiguous. */
    public String get(final EngineProperty option)
    {
        return OptionText.read(option, text(option));
    }

    /** Returns the text of an option as it was set. */
    public String text(final EngineProperty option)
    {
        return texts.getOrDefault(option, option.defaultValue());
    }

    /** Reads a path that is only opened and never created. If it exists, it cannot be a mistake. */
    public static Path resolve(final EngineProperty option, final Path path)
    {
        final String value = Files.exists(path) ? path.toString() : OptionText.value(option, path.toString());
        return value.equals(path.toString()) ? path : Path.of(value);
    }

    /** Applies defaults and validates all options. Repeated calls have no effect. */
    public void conclude()
    {
        if (stage != Stage.OPEN)
        {
            return;
        }

        applyHostOverrides();
        settings.conclude();
        validateTexts();
        algorithm = parse(EngineProperty.ALGORITHM, get(EngineProperty.ALGORITHM), Algorithm::named);
        concludeTransport();
        concludeAccepted();
        concludeSecret();
        if (isExternalAgent && (idleStrategy != null || threadFactory != null))
        {
            throw new IllegalArgumentException("Option " + (idleStrategy != null ? "idleStrategy" : "threadFactory") +
                " has no effect with externalAgent, which starts no engine thread. Remove one of the two options.");
        }
        if (threadFactory == null)
        {
            threadFactory = Thread::new;
        }
        if (idleStrategy == null)
        {
            idleStrategy = idleStrategy(get(EngineProperty.IDLE_STRATEGY));
        }
        discovery = new ArrayList<>(parse(EngineProperty.DISCOVERY, get(EngineProperty.DISCOVERY), Discoveries::parse));
        customDiscoveries.forEach(source -> discovery.add(new CustomAddressSource(source)));
        hasJdbcDiscovery |= list(EngineProperty.DISCOVERY).stream().anyMatch(Discoveries.JDBC::equalsIgnoreCase);
        if (hasJdbcDiscovery && database == null)
        {
            throw new IllegalArgumentException("Option " + EngineProperty.DISCOVERY.key() + "=jdbc needs a " +
                "DataSource. Pass it to jdbcDiscovery(), use the Spring Boot starter, or list seed addresses instead.");
        }
        advertised = parse(EngineProperty.ADVERTISE, get(EngineProperty.ADVERTISE), Discoveries::parseAdvertised);
        hasExitDetection = flag(EngineProperty.EXIT_DETECTION);
        hasWarmUp = flag(EngineProperty.WARM_UP);
        concludeDirectory();
        concludeJournal();
        stage = Stage.CONCLUDED;
    }

    /**
     * Validates the options, and throws if they have already been used to launch an engine. The options are single-use
     * because they include a directory, a passphrase buffer and an idle strategy, which two engines cannot share.
     */
    void use()
    {
        conclude();
        if (stage == Stage.USED)
        {
            throw new IllegalStateException("This context has already launched an engine. Create a new context.");
        }

        stage = Stage.USED;
    }

    private void validateTexts()
    {
        if (DATABASE_URL.matcher(text(EngineProperty.DISCOVERY)).find())
        {
            throw new IllegalArgumentException("Invalid " + EngineProperty.DISCOVERY.key() + ": it contains a URL, " +
                "which is not shown because it may include a password. With Spring Boot, set the option to jdbc and " +
                "put the URL in spring.datasource.url. Otherwise, pass a DataSource to jdbcDiscovery().");
        }
        for (final EngineProperty option : texts.keySet())
        {
            final boolean isOverridden = KEY_OPTIONS.contains(option) && secret.count() > 0;
            if (!isOverridden)
            {
                final String value = get(option);
                if (option.type() == OptionType.PATH && !value.equals(text(option)))
                {
                    requireUnusedPath(option, value);
                }
            }
        }

        MemberEntry.requireZone(get(EngineProperty.ZONE));
        final String metrics = get(EngineProperty.METRICS);
        if (!metrics.isEmpty() && !LocalAddress.isWellFormed(metrics))
        {
            throw new IllegalArgumentException("Invalid " + EngineProperty.METRICS.key() + "=" + metrics +
                ": expected host:port, such as 127.0.0.1:9400. Leave it empty to serve no metrics.");
        }
    }

    /** Refuses to trim a path if the node would thereby abandon a journal or another file. */
    private void requireUnusedPath(final EngineProperty option, final String value)
    {
        final File untrimmed = new File(text(option));
        final String[] names = untrimmed.list();
        if (untrimmed.isFile() || names != null && names.length > 0)
        {
            throw OptionText.ambiguous(option, text(option), "it has spaces or invisible characters around it, and " +
                "a file or directory with exactly that name holds data. Rename it to \"" + value + "\".");
        }
    }

    private static <T> T parse(final EngineProperty property, final String text, final Function<String, T> parser)
    {
        try
        {
            return parser.apply(text);
        }
        catch (final IllegalArgumentException ex)
        {
            // Frameworks display the root cause, which would not name the option.
            throw new IllegalArgumentException("Invalid " + property.key() + "=" + text + ": " + ex.getMessage());
        }
    }

    private static IdleStrategy idleStrategy(final String name)
    {
        return switch (name)
        {
            case "blocking" -> null;
            case "backoff" -> new BackoffIdleStrategy(SPINS, YIELDS, MIN_PARK_NS, MAX_PARK_NS);
            case "sleeping" -> new SleepingIdleStrategy(SLEEP_NS);
            case "yielding" -> YieldingIdleStrategy.INSTANCE;
            case "spinning" -> BusySpinIdleStrategy.INSTANCE;
            default -> throw new IllegalArgumentException(
                "Invalid " + EngineProperty.IDLE_STRATEGY.key() + "=" + name +
                ": expected blocking, backoff, sleeping, yielding or spinning.");
        };
    }

    private void concludeTransport()
    {
        final String transport = get(EngineProperty.TRANSPORT);
        usesTcp = "tcp".equals(transport);
        if (!usesTcp && !"udp".equals(transport))
        {
            throw new IllegalArgumentException(
                "Invalid " + EngineProperty.TRANSPORT.key() + "=" + transport + ": expected udp or tcp.");
        }
        if (usesTcp && !get(EngineProperty.MULTICAST).isEmpty())
        {
            throw new IllegalArgumentException(
                "Option " + EngineProperty.MULTICAST.key() + "=" + get(EngineProperty.MULTICAST) +
                " cannot be combined with " + EngineProperty.TRANSPORT.key() + "=tcp, because multicast uses UDP. " +
                "Remove one of the two options.");
        }
    }

    private void concludeAccepted()
    {
        accepted = EnumSet.noneOf(Algorithm.class);
        for (final String name : list(EngineProperty.ACCEPTED_ALGORITHMS))
        {
            accepted.add(parse(EngineProperty.ACCEPTED_ALGORITHMS, name, Algorithm::named));
        }
    }

    private List<String> list(final EngineProperty option)
    {
        return OptionText.entries(option, text(option));
    }

    private List<Path> listedKeyFiles()
    {
        return list(EngineProperty.KEY_FILE).stream().map(Path::of).toList();
    }

    /** Refuses an option that would be ignored. Letting it prevail would change the key of a running cluster. */
    private void requireSameKeySource(final EngineProperty option)
    {
        final boolean isSame = switch (option)
        {
            case INSECURE -> flag(option) == secret.isInsecure;
            case KEY_FILE -> get(option).isEmpty() || listedKeyFiles().equals(secret.keyFiles);
            default -> get(option).isEmpty() || Path.of(get(option)).equals(secret.passphraseFile);
        };
        if (!isSame)
        {
            throw new IllegalArgumentException("Option " + option.key() + " conflicts with the key source that is " +
                "set in code or by hearsay.passphrase. Remove one of the two. To keep the key that the node has " +
                "used so far, remove " + option.key() + ".");
        }
    }

    private void concludeSecret()
    {
        if (secret.count() == 0)
        {
            secret.keyFiles = listedKeyFiles();
            final String passphraseFile = get(EngineProperty.PASSPHRASE_FILE);
            if (!passphraseFile.isEmpty())
            {
                secret.passphraseFile = Path.of(passphraseFile);
            }
            secret.isInsecure = flag(EngineProperty.INSECURE);
        }
        lateKeyOptions.forEach(this::requireSameKeySource);
        if (secret.isInsecure && !texts.containsKey(EngineProperty.ALGORITHM))
        {
            algorithm = Algorithm.NONE;
        }
        secret.hasCertificates = !get(EngineProperty.CERTIFICATES).isEmpty();
        for (final EngineProperty option :
            List.of(EngineProperty.ALLOWED_IDENTITIES, EngineProperty.AUTHORIZATION_FILE))
        {
            if (!secret.hasCertificates && !get(option).isEmpty())
            {
                throw new IllegalArgumentException("Option " + option.key() + " has no effect without certificates. " +
                    "Set " + EngineProperty.CERTIFICATES.key() + " (--certificates).");
            }
        }
        if (secret.hasCertificates && !get(EngineProperty.MULTICAST).isEmpty())
        {
            throw new IllegalArgumentException(
                "Option " + EngineProperty.MULTICAST.key() + "=" + get(EngineProperty.MULTICAST) +
                " cannot be combined with " + EngineProperty.CERTIFICATES.key() +
                ", because each pair of nodes then has its own key. Remove " + EngineProperty.MULTICAST.key() +
                ", or use a shared key instead of certificates.");
        }
        secret.validate(algorithm, accepted);
    }

    private void applyHostOverrides()
    {
        final Map<EngineProperty, String> overrides = host.overrides();
        texts.putAll(overrides);
        if (overrides.containsKey(EngineProperty.KEY_FILE))
        {
            secret.replaceWith(Path.of(get(EngineProperty.KEY_FILE)));
            lateKeyOptions.clear();
        }
        if (overrides.containsKey(EngineProperty.DISCOVERY))
        {
            customDiscoveries.clear();
            hasJdbcDiscovery = false;
        }
    }

    /** Loads this node's certificates, or returns null if it has none. */
    NodeCredentials openCredentials()
    {
        final String rulesFile = get(EngineProperty.AUTHORIZATION_FILE);
        try
        {
            if (!secret.hasCertificates)
            {
                return null;
            }
            return new NodeCredentials(
                Path.of(get(EngineProperty.CERTIFICATES)),
                list(EngineProperty.ALLOWED_IDENTITIES),
                rulesFile.isEmpty() ? null : Path.of(rulesFile),
                get(EngineProperty.CLUSTER),
                journal == null ? null : journal.directory().resolve("credentials"),
                host);
        }
        catch (final NoClassDefFoundError ex)
        {
            throw new IllegalStateException(
                "Certificates need org.bouncycastle:bcprov-jdk18on on the class path. " +
                "Add the dependency; hearsay-bom manages its version.", ex);
        }
    }

    private boolean flag(final EngineProperty property)
    {
        final String value = get(property);
        if (!"true".equals(value) && !"false".equals(value))
        {
            throw new IllegalArgumentException("Invalid " + property.key() + "=" + value + ": expected true or false.");
        }

        return Boolean.parseBoolean(value);
    }

    private void concludeDirectory()
    {
        final String name = get(EngineProperty.NODE_NAME);
        nodeName = name.isEmpty() ? nameFromPort() : name;
        if (!NODE_NAME.matcher(nodeName).matches())
        {
            throw new IllegalArgumentException("Invalid " + EngineProperty.NODE_NAME.key() + "=" + nodeName +
                ": expected 1 to 100 letters, digits, underscores, hyphens or dots, not starting with a dot.");
        }

        final String path = get(EngineProperty.DIRECTORY);
        directory = path.isEmpty() ? EngineDirectory.defaultPath(nodeName) : Path.of(path);
    }

    private void concludeJournal()
    {
        final String journalSync = get(EngineProperty.JOURNAL_SYNC);
        final SyncPolicy policy = switch (journalSync)
        {
            case "none" -> SyncPolicy.NONE;
            case "interval" -> SyncPolicy.INTERVAL;
            case "batch" -> SyncPolicy.EACH_BATCH;
            default -> throw new IllegalArgumentException(
                "Invalid " + EngineProperty.JOURNAL_SYNC.key() + "=" + journalSync +
                ": expected none, interval or batch.");
        };
        final String path = get(EngineProperty.JOURNAL);
        if (path.isEmpty())
        {
            requireNoJournalOption();
            return;
        }

        if (isSameDirectory(Path.of(path), directory))
        {
            throw new IllegalArgumentException("Options " + EngineProperty.JOURNAL.key() + " and " +
                EngineProperty.DIRECTORY.key() + " must differ, but both refer to " + path +
                ". Give the journal a separate directory.");
        }

        final long ageNs = settings.get(EngineOption.JOURNAL_AGE);
        journal = new JournalContext(
            Path.of(path),
            get(EngineProperty.CLUSTER),
            new JournalContext.Limits(
                host.disk(Path.of(path)).segmentLength(),
                settings.get(EngineOption.JOURNAL_LENGTH),
                ageNs == 0 ? Long.MAX_VALUE : Math.max(1, TimeUnit.NANOSECONDS.toMillis(ageNs)),
                ProtocolParameters.ORIGIN_TOMBSTONES),
            new JournalContext.Timing(
                policy,
                JournalContext.Timing.DEFAULT_SYNC_INTERVAL_NS,
                JournalContext.Timing.DEFAULT_RETRY_INTERVAL_NS,
                host,
                journalClock),
            host);
    }

    private static boolean isSameDirectory(final Path first, final Path second)
    {
        try
        {
            return Files.isSameFile(first, second);
        }
        catch (final IOException ignore)
        {
            // The directories may not exist yet.
            return first.toAbsolutePath().normalize().equals(second.toAbsolutePath().normalize());
        }
    }

    private void requireNoJournalOption()
    {
        String ignored = get(EngineProperty.JOURNAL_SYNC).equals(EngineProperty.JOURNAL_SYNC.defaultValue()) ?
            null : EngineProperty.JOURNAL_SYNC.key();
        for (final EngineOption option : List.of(EngineOption.JOURNAL_LENGTH, EngineOption.JOURNAL_AGE))
        {
            if (settings.get(option) != option.defaultValue())
            {
                ignored = option.key();
            }
        }
        if (ignored != null)
        {
            throw new IllegalArgumentException(
                "Option " + ignored + " is set, but there is no journal. Set " + EngineProperty.JOURNAL.key() +
                " (--journal) to a directory, or remove " + ignored + ".");
        }
    }

    private String nameFromPort()
    {
        final String bind = get(EngineProperty.BIND);
        final String port = bind.substring(bind.lastIndexOf(':') + 1);
        final boolean isFixed = port.matches("[1-9][0-9]{0,4}");
        return "node-" + (isFixed ? port : Long.toHexString(ThreadLocalRandom.current().nextLong()));
    }
}
