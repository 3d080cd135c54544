package io.hearsay.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.host.Host;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

@Timeout(120)
class WarmUpTest
{
    @TempDir
    Path parent;

    @Tag("ci")
    @ParameterizedTest
    @EnumSource(Algorithm.class)
    void shouldCompleteItsRoundsAndLeaveNoFiles(final Algorithm algorithm) throws IOException
    {
        final Path directory = Files.createDirectory(parent.resolve("warm-up"));

        assertTrue(new WarmUp(NodeBuilder::new, algorithm, "udp").run(directory) > 0);

        assertFalse(Files.exists(directory));
        assertEquals(Host.REAL, Host.CURRENT.get());
        TestEngines.assertNoLeaks(parent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"udp", "tcp"})
    void shouldRunTheTimersForLongerThanItsTimeoutByAdvancingItsClocks(final String transport) throws IOException
    {
        final Path directory = Files.createDirectory(parent.resolve("warm-up"));

        assertEquals(61, new WarmUp(NodeBuilder::new, Algorithm.NONE, transport, 1, 60).run(directory));
    }

    @Test
    void shouldRunNoRoundsAfterClose() throws IOException
    {
        final Path directory = Files.createDirectory(parent.resolve("warm-up"));
        final WarmUp warmUp = new WarmUp(NodeBuilder::new, Algorithm.NONE, "udp");
        warmUp.close();

        assertEquals(0, warmUp.run(directory));
        assertFalse(Files.exists(directory));
    }

    @Test
    void shouldStartNoNodesBesideHeavyTraffic() throws IOException
    {
        final Path directory = Files.createDirectory(parent.resolve("warm-up"));
        final WarmUp warmUp = new WarmUp(() -> fail("A node was built"), Algorithm.NONE, "udp");

        assertEquals(0, warmUp.yieldingTo(() -> NodeTraffic.WARM_COUNT).run(directory));
        assertFalse(Files.exists(directory));
    }

    @Test
    void shouldStopWhenHeavyTrafficBegins() throws IOException
    {
        final Path directory = Files.createDirectory(parent.resolve("warm-up"));
        final WarmUp warmUp = new WarmUp(NodeBuilder::new, Algorithm.NONE, "udp")
            .yieldingTo(() -> Files.exists(directory.resolve("b")) ? NodeTraffic.WARM_COUNT : 0);

        assertEquals(0, warmUp.run(directory));
        assertFalse(Files.exists(directory));
    }

    @Test
    void shouldDeleteOnlyOldDirectoriesOfOtherWarmUps() throws IOException
    {
        final Path old = Files.createDirectory(parent.resolve("hearsay-warm-up-1"));
        final Path recent = Files.createDirectory(parent.resolve("hearsay-warm-up-2"));
        final Path other = Files.createDirectory(parent.resolve("other"));
        final Path link = Posix.symlink(parent.resolve("hearsay-warm-up-3"), other);
        Files.setLastModifiedTime(old, FileTime.fromMillis(0));
        Files.setLastModifiedTime(other, FileTime.fromMillis(0));

        WarmUp.deleteAbandoned(recent);

        assertEquals(List.of(recent, other, link), Stream.of(old, recent, other, link).filter(Files::exists).toList());
    }

    @Test
    void shouldHideTheSystemPropertiesOfTheApplication()
    {
        assertNull(new WarmUpHost().property("java.version"));
    }

    @Test
    void shouldRunWithoutTemporaryDirectory() throws IOException
    {
        final Path directory = WarmUp.createDirectory(parent.resolve("missing"));

        assertTrue(new WarmUp(NodeBuilder::new, Algorithm.NONE, "udp").run(directory) > 0);
        assertFalse(Files.exists(directory));
    }
}
