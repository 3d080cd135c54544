package io.hearsay.internal.cli;

import java.nio.file.Path;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.CompositeAgent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(60)
class MembersForgetTest
{
    @TempDir
    private Path parent;

    @RegisterExtension
    private final HearsayProcesses processes = new HearsayProcesses();

    @Test
    void shouldConfirmWritesAgainAfterForgettingTheMissingMembers()
    {
        try (GossipEngine survivor = GossipEngine.launch(context("a"));
            GossipEngine b = GossipEngine.launch(context("b").discovery(survivor.localAddress()).externalAgent(true));
            GossipEngine c = GossipEngine.launch(context("c").discovery(survivor.localAddress()).externalAgent(true)))
        {
            final Agent others = new CompositeAgent(b.agent(), c.agent());
            try (AgentInvoker invoker = new AgentInvoker(Throwable::printStackTrace, null, others))
            {
                invoker.start();
                Await.until(() -> invoker.invoke() == 0 && survivor.members().size() == 3, "three members");
                // The other engines keep their sockets, but no longer run.
                Await.until(() -> survivor.members().size() == 1, "both failures");

                final String directory = survivor.directory().toString();
                final String error = processes.run(1, "table", "put", "t", "k", "v", "--dir", directory);
                assertTrue(error.contains("2 of 3 members are missing") && error.contains("members forget"), error);

                assertEquals("Forgot 2 missing members.\n", processes.run(0, "members", "forget", "--dir", directory));
                processes.run(0, "table", "put", "t", "k", "v", "--dir", directory);
                assertEquals("No member is missing.\n", processes.run(0, "members", "forget", "--dir", directory));
            }
        }
    }

    @Test
    void shouldExplainThatAnExplicitMinMembersCannotBeForgotten()
    {
        try (GossipEngine engine = GossipEngine.launch(context("a").minMembers(2)))
        {
            final String error = processes.run(1, "members", "forget", "--dir", engine.directory().toString());
            assertTrue(error.contains("hearsay.minMembers is 2"), error);
        }
    }

    private GossipEngine.Context context(final String name)
    {
        return TestEngines.context(parent.resolve(name)).option("hearsay.peerTimeout", "1s");
    }
}
