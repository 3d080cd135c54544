package io.hearsay.internal.launch;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;

import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.discovery.AddressSource;
import org.agrona.ErrorHandler;

/**
 * Registers this node in a database table, and reads the addresses of its cluster from that table.
 * <p>
 * Each statement commits by itself and changes at most one row, so nodes cannot deadlock. A node commits its row before
 * it reads, so of two nodes that start together, at least one finds the other. Times are epoch seconds from the
 * database's clock, which no time zone affects. This class is not thread-safe.
 */
final class JdbcDiscovery implements AddressSource
{
    private static final String TABLE = "hearsay_discovery";
    private static final String CREATE = "CREATE TABLE " + TABLE + " (cluster_name VARCHAR(255) NOT NULL, " +
        "node_id BIGINT NOT NULL, address VARCHAR(100) NOT NULL, seen BIGINT NOT NULL, " +
        "PRIMARY KEY (cluster_name, node_id));";
    private static final String BY_KEY = " WHERE cluster_name = ? AND node_id = ?";
    private static final String INSERT =
        "INSERT INTO " + TABLE + " (address, seen, cluster_name, node_id) VALUES (?, ?, ?, ?)";
    private static final String UPDATE = "UPDATE " + TABLE + " SET address = ?, seen = ?" + BY_KEY;
    private static final String DELETE = "DELETE FROM " + TABLE + BY_KEY;
    private static final String SELECT =
        "SELECT node_id, address, seen, cluster_name FROM " + TABLE + " WHERE cluster_name = ? ORDER BY address";

    private static final int INTERVAL_S = 2;
    private static final int EXPIRY_S = 10;
    private static final int QUERY_TIMEOUT_S = 5;
    private static final int NETWORK_TIMEOUT_MS = 10_000;

    private final DataSource database;
    private final String cluster;
    private final long nodeId;
    private final Supplier<String> localAddress;
    /** The address in this node's row, or null before the first registration. */
    private String registeredAddress;
    /** The time since which this node has registered that address. */
    private long registeredS;
    /** The time of the previous lookup, or 0 if it failed. */
    private long previousS;
    private String user = "<user>";

    private record Row(long nodeId, String address, long seenS)
    {
    }

    private interface SqlFunction<A, R>
    {
        R apply(A argument) throws SQLException;
    }

    /** Restores a setting of a connection, which the application will use again. */
    private interface Reset extends AutoCloseable
    {
        @Override
        void close() throws SQLException;
    }

    JdbcDiscovery(
        final DataSource database, final String cluster, final long nodeId, final Supplier<String> localAddress)
    {
        this.database = database;
        this.cluster = cluster;
        this.nodeId = nodeId;
        this.localAddress = localAddress;
    }

    @Override
    public SeedList lookUp(final ErrorHandler errorHandler)
    {
        try
        {
            return withConnection(connection -> lookUp(connection, errorHandler));
        }
        catch (final Exception ex) // A pool can report a wrong URL with an unchecked exception.
        {
            previousS = 0;
            throw describe(ex);
        }
    }

    /** Describes a failure. The status page shows only the first line, which therefore has no text from the driver. */
    private Warning describe(final Exception failure)
    {
        String kind = failure.getClass().getName();
        String remedy =
            "Running members are unaffected, but new nodes cannot join. Check the database and the connection pool.";
        // A URL can contain a password, which does not belong in the log either.
        String details = String.valueOf(failure.getMessage()).replaceAll("(jdbc:|://).*", "$1...");
        if (failure instanceof SQLException sql && String.valueOf(sql.getSQLState()).matches("[0-9A-Z]{5}"))
        {
            kind += ", SQL state " + sql.getSQLState();
            // Databases may hide a table from a user without permissions, so both faults have the same remedy. The
            // standard class for both faults is 42. H2 reports a missing permission as 90096.
            if (sql.getSQLState().matches("42...|90096"))
            {
                remedy = "The table or a permission is missing. The log has the statements to run.";
                details += " If the table is missing, run: " + CREATE + " If a permission is missing, run: " +
                    "GRANT SELECT, INSERT, UPDATE, DELETE ON " + TABLE + " TO " +
                    String.valueOf(user).replaceFirst("@[^@]*$", "") + ";";
            }
        }

        return new Warning(Warning.Code.DISCOVERY_FAILED, "JDBC discovery cannot use the table " + TABLE + " (" + kind +
            "), and keeps retrying. " + remedy).withDetail("The driver reported: " + details.replaceAll("\\s+", " "));
    }

    @Override
    public String stallRemedy()
    {
        return "Check that the database is reachable and that its pool has a free connection.";
    }

    private SeedList lookUp(final Connection connection, final ErrorHandler errorHandler) throws SQLException
    {
        final String address = localAddress.get();
        final long nowS = readClock(connection);
        // An outage also ages the rows of live nodes. A node that may have missed one probes all addresses first.
        final boolean mayExpire = Math.abs(nowS - previousS) <= EXPIRY_S;
        final List<String> addresses = new ArrayList<>();
        int conflictCount = 0;
        for (final Row row : register(connection, address, nowS))
        {
            if (Math.abs(nowS - row.seenS()) <= EXPIRY_S)
            {
                addresses.add(row.address());
                if (row.nodeId() != nodeId && address.equals(row.address()) && row.seenS() > registeredS)
                {
                    conflictCount++; // The other node's real address is unknown.
                    errorHandler.onError(new Warning(Warning.Code.DISCOVERY_FAILED, "Another running node has " +
                        "registered this node's address " + address + " in " + TABLE + ", so the two cannot reach " +
                        "each other. Set hearsay.advertise to an address that other machines can reach."));
                }
            }
            else if (mayExpire)
            {
                update(connection, DELETE + " AND seen = ?", cluster, row.nodeId(), row.seenS());
            }
            else
            {
                addresses.add(row.address());
            }
        }
        previousS = nowS;
        return new SeedList(addresses, false, 0, conflictCount, conflictCount == 0);
    }

    /** Writes this node's row, and returns the rows of the cluster. */
    private List<Row> register(final Connection connection, final String address, final long nowS) throws SQLException
    {
        if (previousS == 0)
        {
            user = connection.getMetaData().getUserName();
        }
        if (!address.equals(registeredAddress))
        {
            registeredAddress = address;
            registeredS = nowS;
        }
        if (update(connection, UPDATE, address, nowS, cluster, nodeId) == 0)
        {
            // MySQL may not count an unchanged row. Deleting also reveals a missing permission at the first start.
            update(connection, DELETE, cluster, nodeId);
            update(connection, INSERT, address, nowS, cluster, nodeId);
        }
        return execute(connection, SELECT, this::readRows, cluster);
    }

    private List<Row> readRows(final PreparedStatement select) throws SQLException
    {
        final List<Row> rows = new ArrayList<>();
        try (ResultSet result = select.executeQuery())
        {
            while (result.next())
            {
                final Row row = new Row(result.getLong(1), String.valueOf(result.getString(2)), result.getLong(3));
                if (cluster.equals(result.getString(4))) // The column's collation may ignore case.
                {
                    rows.add(row);
                }
            }
        }
        return rows;
    }

    private static long readClock(final Connection connection) throws SQLException
    {
        // MySQL's CURRENT_TIMESTAMP is in the session's time zone, but has no offset.
        final boolean isMySql = connection.getMetaData().getDatabaseProductName().matches("MySQL|MariaDB");
        return execute(connection, isMySql ? "SELECT UNIX_TIMESTAMP()" : "SELECT CURRENT_TIMESTAMP", select ->
        {
            try (ResultSet result = select.executeQuery())
            {
                result.next();
                final Calendar utc = new GregorianCalendar(TimeZone.getTimeZone("UTC"), Locale.ROOT);
                return isMySql ? result.getLong(1) : result.getTimestamp(1, utc).toInstant().getEpochSecond();
            }
        });
    }

    @Override
    public boolean registersNode()
    {
        return true;
    }

    @Override
    public void deregister()
    {
        try
        {
            if (registeredAddress != null)
            {
                withConnection(connection -> update(connection, DELETE, cluster, nodeId));
            }
        }
        catch (final SQLException | RuntimeException ignore)
        {
            // The application may have closed its pool already. The row expires instead.
        }
    }

    private <R> R withConnection(final SqlFunction<Connection, R> work) throws SQLException
    {
        try (Connection connection = database.getConnection())
        {
            final boolean wasAutoCommit = connection.getAutoCommit();
            final Reset autoCommit = () -> connection.setAutoCommit(wasAutoCommit);
            final Reset timeout = setNetworkTimeout(connection);
            try (timeout; autoCommit)
            {
                connection.setAutoCommit(true);
                return work.apply(connection);
            }
        }
    }

    /** A query timeout needs a response from the server, so it does not end the wait for an unreachable server. */
    private static Reset setNetworkTimeout(final Connection connection) throws SQLException
    {
        try
        {
            final int previousMs = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MS);
            return () -> connection.setNetworkTimeout(Runnable::run, previousMs);
        }
        catch (final SQLFeatureNotSupportedException ignore)
        {
            return () -> {};
        }
    }

    private static int update(final Connection connection, final String sql, final Object... values) throws SQLException
    {
        return execute(connection, sql, PreparedStatement::executeUpdate, values);
    }

    private static <R> R execute(
        final Connection connection,
        final String sql,
        final SqlFunction<PreparedStatement, R> work,
        final Object... values) throws SQLException
    {
        try (PreparedStatement statement = connection.prepareStatement(sql))
        {
            final int timeoutS = statement.getQueryTimeout(); // H2 applies it to the whole connection.
            final Reset timeout = () -> statement.setQueryTimeout(timeoutS);
            try (timeout)
            {
                statement.setQueryTimeout(QUERY_TIMEOUT_S);
                for (int i = 0; i < values.length; i++)
                {
                    statement.setObject(i + 1, values[i]);
                }
                return work.apply(statement);
            }
        }
    }

    @Override
    public long refreshIntervalNs()
    {
        return TimeUnit.SECONDS.toNanos(INTERVAL_S);
    }

    @Override
    public String toString()
    {
        return "the database table " + TABLE;
    }
}
