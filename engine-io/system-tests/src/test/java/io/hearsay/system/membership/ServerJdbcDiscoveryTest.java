package io.hearsay.system.membership;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** Repeats the tests with a database server. <code>TEST_JDBC_LOGIN</code> is an administrator's user:password. */
@Tag("ci")
@EnabledIfEnvironmentVariable(named = "TEST_JDBC_URL", matches = ".+")
class ServerJdbcDiscoveryTest extends JdbcDiscoveryTest
{
    ServerJdbcDiscoveryTest()
    {
        url = System.getenv("TEST_JDBC_URL");
        login = System.getenv("TEST_JDBC_LOGIN").split(":", 2);
    }
}
