package io.hearsay.system.membership;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.metrics.StatusPage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Forms clusters through H2. The connections have no auto-commit, and their time zones differ. */
@Tag("ci")
@Timeout(120)
@Execution(ExecutionMode.SAME_THREAD)
class JdbcDiscoveryTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    @TempDir
    Path directory;
    String url = "jdbc:h2:mem:discovery";
    String[] login = {"sa", ""};

    private final List<Hearsay> nodes = new ArrayList<>();
    private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    private final AtomicInteger changedConnections = new AtomicInteger();
    private final Set<Integer> disconnected = ConcurrentHashMap.newKeySet();
    private Connection admin;

    @BeforeEach
    void createTableOfGuide() throws IOException, SQLException
    {
        admin = DriverManager.getConnection(url, login[0], login[1]);
        execute(statement("CREATE TABLE", Files.readString(Path.of("../docs/operations/DISCOVERY.md"))));
    }

    @AfterEach
    void close() throws SQLException
    {
        nodes.forEach(Hearsay::close);
        execute("DROP TABLE IF EXISTS hearsay_discovery");
        execute("DROP USER IF EXISTS restricted");
        admin.close();
        assertEquals(0, changedConnections.get());
    }

    @Test
    void shouldFormSeparateClustersFromSimultaneousStarts()
    {
        Stream.of("a", "a", "a", "A").forEach(cluster -> node(builder -> builder.cluster(cluster)));
        nodes.stream().map(node -> CompletableFuture.runAsync(node::start, task -> new Thread(task).start()))
            .toList().forEach(CompletableFuture::join);

        nodes.forEach(node -> assertTrue(node.awaitInitialSync(TIMEOUT)));
        Await.until(
            () -> nodes.stream().map(node -> node.members().size()).toList().equals(List.of(3, 3, 3, 1)), "members");
        nodes.forEach(node -> GossipEngine.of(node).discover());
        assertEquals(4, query("address").size());
        assertTrue(Long.parseLong(query("MAX(seen) - MIN(seen)").get(0)) < 1_800, "A time zone has affected a row.");
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldRegisterAdvertisedAddressUntilClosed()
    {
        final Hearsay wildcard = node(builder -> builder.bind("0.0.0.0:0")).start();
        node(builder -> builder.cluster("nat").advertise("192.0.2.1:7400")).start();
        Await.until(
            () -> Set.copyOf(query("address")).equals(Set.of(wildcard.self().address(), "192.0.2.1:7400")), "rows");

        nodes.forEach(Hearsay::close);
        Await.until(() -> query("address").isEmpty(), "the deletion");
    }

    @Test
    void shouldStartAmongRowsOfDeadNodes()
    {
        execute("INSERT INTO hearsay_discovery VALUES ('', 1, '127.0.0.1:1', 1), ('', 2, '127.0.0.1:2', 99999999999)");
        final Hearsay node = start();
        GossipEngine.of(node).discover();

        assertTrue(node.awaitInitialSync(TIMEOUT));
        assertEquals(List.of(node.self().address()), query("address"));
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldKeepRunningDuringOutageAndJoinThroughRowsThatItHasAged()
    {
        final List<Hearsay> running = List.of(start(), start());
        running.forEach(node -> assertTrue(node.awaitMembers(2, TIMEOUT) && node.awaitInitialSync(TIMEOUT)));
        disconnected.addAll(List.of(0, 1));
        running.forEach(node -> assertThrows(Warning.class, GossipEngine.of(node)::discover));
        execute("UPDATE hearsay_discovery SET seen = seen - 3600");

        running.get(0).table("table").put("key", "value").join();
        running.forEach(node -> assertEquals(Hearsay.State.RUNNING, node.state()));
        final Hearsay late = start();
        assertTrue(late.awaitInitialSync(TIMEOUT));
        assertEquals("value", late.table("table").get("key"));

        GossipEngine.of(late).discover();
        assertEquals(1, query("address").size());
        disconnected.clear();
        running.forEach(node -> GossipEngine.of(node).discover());
        assertEquals(3, query("address").size());
    }

    @Test
    void shouldReportStatementThatCreatesMissingTable()
    {
        execute("DROP TABLE hearsay_discovery");
        assertRecoversWith("CREATE TABLE");
    }

    @Test
    void shouldReportStatementThatGrantsMissingPermission()
    {
        execute("CREATE USER restricted " + (url.contains("mysql") ? "IDENTIFIED BY" : "PASSWORD") + " 'secret'");
        execute("GRANT SELECT, INSERT, UPDATE ON hearsay_discovery TO restricted");
        login = new String[]{"restricted", "secret"};
        assertRecoversWith("GRANT");
    }

    @Test
    void shouldReportRunningNodeWithSameAddressButNoPredecessor()
    {
        final GossipEngine engine = GossipEngine.of(start());
        Await.until(() -> query("address").size() == 1, "the row");
        execute("INSERT INTO hearsay_discovery SELECT cluster_name, 1, address, seen - 9 FROM hearsay_discovery");
        engine.discover();
        assertEquals(0, engine.counter("discovery-failures"));

        execute("INSERT INTO hearsay_discovery SELECT '', 2, MAX(address), MAX(seen) + 9 FROM hearsay_discovery");
        engine.discover();
        assertTrue(awaitError().contains("hearsay.advertise"));
    }

    @Test
    void shouldRequireDataSource()
    {
        final HearsayBuilder builder = TestEngines.builder(directory).discovery("jdbc");
        assertTrue(assertThrows(IllegalArgumentException.class, builder::build).getMessage().contains("jdbcDiscovery"));
    }

    @Test
    void shouldNotEchoDatabaseUrl()
    {
        for (final String seed : List.of("jdbc:postgresql://a,b/c?password=secret", "a:1, postgres://u:secret@b/c"))
        {
            final Throwable failure =
                assertThrows(IllegalArgumentException.class, TestEngines.builder(directory).discovery(seed)::build);
            assertTrue(failure.getMessage().contains("spring.datasource.url"), failure::toString);
            assertTrue(failure.getCause() == null && !failure.getMessage().contains("secret"), failure::toString);
        }
    }

    @Test
    void shouldNotReportUrlThatDriverQuotes()
    {
        disconnected.add(0);
        start();
        final String error = awaitError();
        assertTrue(error.contains("Connection refused") && !error.contains("secret"), error);
    }

    static Stream<Throwable> failures()
    {
        return Stream.of(
            new SQLException("No suitable driver found for postgres://app:secret@db/x", "08001"),
            new SQLException("Invalid property password=secret", "secret"),
            new RuntimeException("Failed to get driver instance for jdbcUrl=jdbc:mysql://app:secret@db/x"),
            new UncheckedIOException(new IOException("secret")),
            new ServiceConfigurationError("secret"));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void shouldShowOnlyTheClassOfAFailureOnTheStatusPage(final Throwable failure)
    {
        final DataSource database = proxy(DataSource.class, (self, method, arguments) ->
        {
            throw failure;
        });
        final Path engine = directory.resolve("node");
        nodes.add(TestEngines.builder(engine).errorHandler(errors::add).jdbcDiscovery(database).build().start());

        final String error = awaitError();
        final String status = new StatusPage(engine, Host.REAL).status().text();
        assertTrue(status.contains(failure.getClass().getName()) && !status.contains("secret"), status);
        assertTrue(error.contains(failure.getMessage().substring(0, 6)) && !error.contains("app:secret"), error);
    }

    private void assertRecoversWith(final String keyword)
    {
        final Hearsay node = start();
        final String error = awaitError();
        assertEquals(Hearsay.State.SYNCING, node.state());

        execute(statement(keyword, error));
        GossipEngine.of(node).discover();
        assertTrue(node.awaitInitialSync(TIMEOUT));
    }

    private String awaitError()
    {
        Await.until(() -> !errors.isEmpty(), "an error");
        return errors.element().getMessage();
    }

    private static String statement(final String keyword, final String text)
    {
        assertTrue(text.contains(keyword), text);
        return text.substring(text.indexOf(keyword)).split(";")[0];
    }

    private Hearsay start()
    {
        return node(builder -> builder).start();
    }

    private Hearsay node(final UnaryOperator<HearsayBuilder> options)
    {
        final int index = nodes.size();
        nodes.add(options.apply(TestEngines.builder(directory.resolve("node-" + index)))
            .option("hearsay.probeInterval", "100ms").errorHandler(errors::add)
            .jdbcDiscovery(proxy(DataSource.class, (self, method, arguments) -> connect(index))).build());
        return nodes.get(index);
    }

    private Connection connect(final int node) throws SQLException
    {
        if (disconnected.contains(node))
        {
            throw new SQLException("Connection refused by jdbc:db://a/b?password=secret", "08001");
        }

        final Connection connection = DriverManager.getConnection(url, login[0], login[1]);
        final Statement session = connection.createStatement();
        session.execute((url.contains("mysql") ? "SET time_zone =" : "SET TIME ZONE") + " '+0" + node + ":00'");
        connection.setAutoCommit(false);
        return proxy(Connection.class, (self, method, arguments) ->
        {
            if (method.getName().equals("close") &&
                (connection.getAutoCommit() || connection.getNetworkTimeout() != 0 || session.getQueryTimeout() != 0))
            {
                changedConnections.incrementAndGet();
            }
            try
            {
                return method.invoke(connection, arguments);
            }
            catch (final InvocationTargetException ex)
            {
                throw ex.getCause();
            }
        });
    }

    private <T> T proxy(final Class<T> type, final InvocationHandler handler)
    {
        return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[]{type}, handler));
    }

    private List<String> query(final String expression)
    {
        return execute("SELECT " + expression + " FROM hearsay_discovery");
    }

    private List<String> execute(final String sql)
    {
        try (Statement statement = admin.createStatement())
        {
            final List<String> values = new ArrayList<>();
            final ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null;
            while (rows != null && rows.next())
            {
                values.add(rows.getString(1));
            }
            return values;
        }
        catch (final SQLException ex)
        {
            throw new AssertionError(sql, ex);
        }
    }
}
