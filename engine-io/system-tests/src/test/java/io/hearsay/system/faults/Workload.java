package io.hearsay.system.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.NotSyncedException;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.workload.ClientObserver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

/**
 * The service that runs on each node. It uses only the public API, takes commands from its standard input, and records
 * its operations and observations. It closes the node when its standard input closes.
 */
final class Workload
{
    /** The system property that adds a role and a file store to the workload. Its value is the store's directory. */
    static final String FILES_PROPERTY = "workload.files";

    private static final Duration OPERATION_INTERVAL = ofMillis(10);
    private static final int KEYS_PER_PERIOD = 50;

    /** Each period has new keys, so that later writes do not hide a lost write from the final check. */
    private static final long KEY_PERIOD_NS = TimeUnit.SECONDS.toNanos(10);

    private final String name;
    private final boolean hasCertificates;
    private final EventLog log;
    private final Random random;
    private final Hearsay hearsay;
    private final IsolationProbe probe;
    private final ClientObserver clients;
    /** Null without {@link #FILES_PROPERTY}, as is the role. */
    private final FileWorkload files;
    private final RoleWorkload role;
    private final Topic<String> topic;
    private final Table<String> table;
    private final Map<String, String> watched = new ConcurrentHashMap<>();
    private final AtomicInteger unfinished = new AtomicInteger();
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private volatile boolean isLoaded;
    private volatile boolean isClosing;
    private long nextOperation;
    /** The key of the latest ephemeral value, which may have been withdrawn or replaced since, or null. */
    private String ephemeralKey;

    private Workload(final String name, final Path logFile, final String seed) throws IOException
    {
        this.name = name;
        hasCertificates = System.getProperty("hearsay.certificates") != null;
        log = new EventLog(logFile);
        random = new Random(name.hashCode());
        hearsay = Hearsay.builder().option("hearsay.discovery", seed).errorHandler(log::addError).build();
        probe = new IsolationProbe(hearsay);
        clients = new ClientObserver(hearsay, (kind, text) -> log.add(EventLog.Type.CLIENT_TRACE, kind, text));
        topic = hearsay.topic(Subscriber.EVENTS);
        table = hearsay.table("values");
        final String store = System.getProperty(FILES_PROPERTY);
        files = store == null ? null : new FileWorkload(name, hearsay, log, Path.of(store));
        role = store == null ? null : new RoleWorkload(hearsay, log);

        hearsay.onMember((event, member) -> log.add(EventLog.Type.MEMBER, event, member.nodeId()));
        final SubscriptionOptions options = SubscriptionOptions.defaults()
            .gapHandler(gap -> log.add(EventLog.Type.GAP, gap.nodeId(), gap.count(), gap.cause()));
        topic.subscribe(
            message -> log.add(
                EventLog.Type.DELIVERY, Payloads.nameOf(message.value()), message.sender().nodeId(),
                !hasCertificates || !message.sender().identity().isEmpty(), message.isRedelivered()),
            System.getProperty("hearsay.journal") == null ? options : options.durable("listener"));
        table.watch(change -> watched.compute(
            change.key(), (key, previous) -> change.newValue() == null ? null : Payloads.nameOf(change.newValue())));
        hearsay.endpoint(Responder.ECHO.name()).serveSync(request ->
        {
            log.add(EventLog.Type.EXECUTED, Payloads.nameOf(request.value()));
            return request.value();
        });
        hearsay.onState(state ->
        {
            if (state == Hearsay.State.RUNNING)
            {
                log.add(EventLog.Type.READY);
            }
        });
    }

    /** The arguments are the name of the process, its event log and the seed address. */
    public static void main(final String[] args) throws IOException, InterruptedException
    {
        final Workload workload = new Workload(args[0], Path.of(args[1]), args[2]);
        final long startNs = RealTime.nowNs();
        workload.hearsay.start();
        workload.log.add(EventLog.Type.NODE_ID, workload.hearsay.self().nodeId());
        System.out.println(startNs);

        final Thread commands = new Thread(workload::readCommands, "commands");
        commands.setDaemon(true);
        commands.start();
        workload.startFilesAndRole();
        workload.run();
    }

    private void startFilesAndRole()
    {
        if (files != null)
        {
            final BooleanSupplier isActive = () -> isLoaded && !isClosing;
            Thread.ofPlatform().daemon().name("files").start(() -> files.run(new Random(name.hashCode()), isActive));
            Thread.ofPlatform().daemon().name("role").start(() -> role.run(new Random(name.hashCode()), isActive));
        }
    }

    private void readCommands()
    {
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines()
            .forEach(line -> System.out.println(execute(line.split(" "))));
        isClosing = true;
    }

    private Object execute(final String[] words)
    {
        switch (words[0])
        {
            case "load" -> isLoaded = Boolean.parseBoolean(words[1]);
            case "publish" ->
            {
                for (int i = Integer.parseInt(words[1]); i > 0; i--)
                {
                    unfinished.incrementAndGet();
                    tasks.add(() -> publish(Integer.parseInt(words[2])));
                }
            }
            case "put" -> files.put(words[1], Integer.parseInt(words[2]));
            case "checkpoint" ->
            {
                role.recordState(words[1]);
                files.recordState(words[1]);
            }
            case "constant" -> clients.putConstant().join();
            case "ownership" -> clients.recordOwnership(List.of(words).subList(1, words.length));
            case "snapshot" -> log.add(
                EventLog.Type.SNAPSHOT,
                hearsay.members().stream().map(member -> "" + member.nodeId()).collect(Collectors.joining(" ")),
                format(replica()), format(watched), String.join(" ", hearsay.health().problems()));
            default ->
            {
                return query(words);
            }
        }
        return "done";
    }

    private Object query(final String[] words)
    {
        return switch (words[0])
        {
            case "probe" -> probe.execute(List.of(words).subList(1, words.length));
            case "address" -> GossipEngine.of(hearsay).localAddress();
            case "addresses" -> hearsay.members().stream().map(member -> member.address()).sorted().toList();
            case "members" -> hearsay.members().size();
            case "unfinished" -> unfinished.get();
            case "queued" -> tasks.size();
            case "entries" -> watched.size();
            case "counter" -> GossipEngine.of(hearsay).counter(words[1]);
            case "state" -> hearsay.state() + " " + hearsay.health().problems() + ", " + hearsay.members().size() +
                " members, " + unfinished + " unfinished operations, " + missingCount() + " missing messages, table " +
                replica().hashCode() + ", watched " + watched.hashCode();
            case "files" -> files.state();
            case "term" -> role.holderTerm();
            case "put-and-wait" -> files.put(words[1], Integer.parseInt(words[2])).join();
            case "await-part" -> files.awaitPart(words[1]);
            case "heap" ->
            {
                System.gc();
                yield ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
            }
            default -> throw new IllegalArgumentException("Unknown command " + words[0] + ".");
        };
    }

    /** Returns the number of messages that the node is still fetching. No receipt covers them if they are old. */
    private long missingCount()
    {
        try (EngineStatus status = EngineStatus.open(GossipEngine.of(hearsay).directory()))
        {
            return status.rows(CounterScope.ORIGIN).stream()
                .mapToLong(row -> row.get(CounterDescriptor.ORIGIN_MISSING)).sum();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void run() throws InterruptedException
    {
        while (!isClosing)
        {
            final Runnable task = tasks.poll(OPERATION_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
            if (task != null)
            {
                task.run();
                unfinished.decrementAndGet();
            }
            else if (isLoaded)
            {
                runRandomOperation();
            }
        }
        log.add(EventLog.Type.CLOSING);
        hearsay.close();
        log.add(EventLog.Type.CLOSED);
        RealTime.await(() -> countHearsayThreads() == 0, ofSeconds(10));
        log.add(EventLog.Type.THREADS, countHearsayThreads());
    }

    private void runRandomOperation()
    {
        final String key = RealTime.nowNs() / KEY_PERIOD_NS + "-" + random.nextInt(KEYS_PER_PERIOD);
        final int length = 20 + random.nextInt(500);
        final int choice = random.nextInt(100);
        if (choice < 70)
        {
            publish(random.nextInt(200) == 0 ? random.nextInt(100_000) : length);
        }
        else if (choice < 80)
        {
            final List<Member> members = hearsay.members();
            final Member target = members.get(random.nextInt(members.size()));
            begin(Operation.Type.REQUEST, Responder.ECHO.name(), length, value ->
            {
                log.add(EventLog.Type.ADDRESSED, Payloads.nameOf(value), target.nodeId());
                return hearsay.endpoint(Responder.ECHO.name()).request(target, value, Deployment.REQUEST_TIMEOUT);
            });
        }
        else if (choice < 92)
        {
            putAndRead(key, length);
        }
        else if (choice < 95)
        {
            begin(Operation.Type.REMOVE, key, 0, value -> table.remove(key));
        }
        else if (choice < 97)
        {
            begin(Operation.Type.PUT_EXPIRING, key, length, value -> table.put(key, value, ofSeconds(2)));
        }
        else if (ephemeralKey == null || random.nextInt(3) > 0)
        {
            ephemeralKey = key;
            begin(Operation.Type.PUT_EPHEMERAL, key, length, value -> table.putEphemeral(key, value));
        }
        else
        {
            begin(Operation.Type.WITHDRAW, ephemeralKey, 0, value -> table.withdraw(ephemeralKey));
        }
    }

    private void putAndRead(final String key, final int length)
    {
        final String before;
        try
        {
            before = table.get(key);
        }
        catch (final NotSyncedException ex)
        {
            return; // A fault, such as a full file system, can keep a new node from copying the tables.
        }
        final String put = begin(Operation.Type.PUT, key, length, value -> table.put(key, value));
        log.add(EventLog.Type.OWN_READ, put, Payloads.nameOf(before), Payloads.nameOf(table.get(key)));
    }

    private void publish(final int length)
    {
        begin(Operation.Type.PUBLISH, Subscriber.EVENTS, length, topic::publish);
    }

    private String begin(
        final Operation.Type type, final String key, final int length,
        final Function<String, CompletableFuture<?>> action)
    {
        final String operation = name + '.' + nextOperation++;
        final String payload = Payloads.create(operation, length);
        unfinished.incrementAndGet();
        log.add(EventLog.Type.BEGIN, operation, type, key, length);
        action.apply(payload).whenComplete((result, error) ->
        {
            if (error == null)
            {
                log.add(EventLog.Type.CONFIRMED, operation, Payloads.nameOf(result instanceof String s ? s : null));
            }
            else
            {
                log.addFailure(EventLog.Type.FAILED, operation, error);
            }
            unfinished.decrementAndGet();
        });
        return operation;
    }

    private Map<String, String> replica()
    {
        final Map<String, String> names = new HashMap<>();
        table.asMap().forEach((key, value) -> names.put(key, Payloads.nameOf(value)));
        return names;
    }

    private static String format(final Map<String, String> entries)
    {
        return entries.entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
    }

    private static long countHearsayThreads()
    {
        return Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().startsWith("hearsay")).count();
    }
}
