package io.hearsay.examples;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

import io.hearsay.Discovery;

/**
 * Discovers nodes through a database table in which every node registers its address. Shown in DISCOVERY.md.
 */
final class DatabaseExample
{
    private DatabaseExample()
    {
    }

    static Discovery of(final DataSource database, final String localAddress)
    {
        // begin
        final Discovery table = () ->
        {
            final List<String> found = new ArrayList<>();
            try (Connection connection = database.getConnection(); Statement sql = connection.createStatement())
            {
                sql.execute("DELETE FROM hearsay_node WHERE address = '" + localAddress + "'" +
                    " OR seen < CURRENT_TIMESTAMP - INTERVAL '1' MINUTE");
                sql.execute("INSERT INTO hearsay_node VALUES ('" + localAddress + "', CURRENT_TIMESTAMP)");
                for (final ResultSet row = sql.executeQuery("SELECT address FROM hearsay_node"); row.next();)
                {
                    found.add(row.getString(1));
                }
            }
            return found;
        };
        // end
        return table;
    }
}
