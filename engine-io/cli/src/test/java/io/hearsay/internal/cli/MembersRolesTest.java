package io.hearsay.internal.cli;

import java.io.IOException;
import java.nio.file.Path;

import io.hearsay.Hearsay;
import io.hearsay.Role;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.internal.cli.HearsayProcesses.call;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
class MembersRolesTest
{
    @TempDir
    Path directory;

    @Test
    void shouldListTheHoldersOfRoles() throws IOException
    {
        final String path = directory.resolve("a").toString();
        try (Hearsay node = TestEngines.builder(Path.of(path)).nodeName("pricing-3").build().start())
        {
            final Role role = node.role("feed\u001b[2J");
            Await.until(() -> role.isHeld() && call(0, "members", "--dir", path).contains("holder"), "the role");

            final String text = call(0, "members", "--dir", path);
            assertTrue(text.endsWith("feed\\u001b[2J  pricing-3  " + role.term() + "\n"), text);
            final String json = call(0, "members", "--dir", path, "--json");
            assertTrue(json.contains("\"roles\":{\"feed\\u001b[2J\":" + role.term() + "}"), json);

            role.close();
            Await.until(() -> !call(0, "members", "--dir", path).contains("feed"), "the vacancy");
        }
    }
}
