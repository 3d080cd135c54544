package io.hearsay.examples;

import io.hearsay.Discovery;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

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
            try (Connection connection = database.getConnection();
                PreparedStatement delete = connection.prepareStatement(
                    "DELETE FROM hearsay_node WHERE address = ? OR seen < CURRENT_TIMESTAMP - INTERVAL '1' MINUTE");
                PreparedStatement insert =
                    connection.prepareStatement("INSERT INTO hearsay_node VALUES (?, CURRENT_TIMESTAMP)");
                PreparedStatement select = connection.prepareStatement("SELECT address FROM hearsay_node"))
            {
                for (final PreparedStatement update : List.of(delete, insert))
                {
                    update.setQueryTimeout(5);
                    update.setString(1, localAddress);
                    update.execute();
                }
                select.setQueryTimeout(5);
                for (final ResultSet row = select.executeQuery(); row.next();)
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
