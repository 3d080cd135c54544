package io.hearsay.aeron;

import java.nio.file.Path;

import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.ArchivingMediaDriver;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.SourceLocation;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Records a republished stream with Aeron Archive and replays it in another process.
 */
@Tag("ci")
@Timeout(120)
class BridgeArchiveTest
{
    private static final int TOPIC = 1;
    private static final int STREAM = 1_001;
    private static final int MESSAGES = 3_000;
    private static final int SEGMENT_LENGTH = 64 * 1024;

    @TempDir
    Path directory;

    private ArchivingMediaDriver launchArchive(final BridgeFixture fixture)
    {
        return ArchivingMediaDriver.launch(
            new MediaDriver.Context()
                .aeronDirectoryName(fixture.aeronDirectory())
                .threadingMode(ThreadingMode.SHARED)
                .ipcTermBufferLength(SEGMENT_LENGTH)
                .termBufferSparseFile(true)
                .spiesSimulateConnection(false)
                .errorHandler(fixture.driverErrors::add),
            new Archive.Context()
                .aeronDirectoryName(fixture.aeronDirectory())
                .archiveDir(directory.resolve("archive").toFile())
                .threadingMode(ArchiveThreadingMode.SHARED)
                .controlChannelEnabled(false)
                .archiveClientContext(ReplayProcess.context(fixture.aeronDirectory()))
                .replicationChannel("aeron:udp?endpoint=127.0.0.1:0")
                .segmentFileLength(SEGMENT_LENGTH)
                .errorHandler(fixture.driverErrors::add));
    }

    @Test
    void shouldReplayArchivedStreamInAnotherProcess()
    {
        try (BridgeFixture fixture = new BridgeFixture(directory);
            ArchivingMediaDriver driver = launchArchive(fixture))
        {
            fixture.startEngines(2);
            final AeronBridge bridge = fixture.bridge(fixture.context(0)
                .republish(TOPIC, BridgeFixture.IPC, STREAM).awaitSubscribers(true));
            fixture.awaitBridges();
            try (AeronArchive archive = AeronArchive.connect(
                ReplayProcess.context(driver.mediaDriver().aeronDirectoryName())))
            {
                archive.startRecording("aeron:ipc", STREAM, SourceLocation.LOCAL);
                publish(fixture);
                fixture.await(
                    () -> BridgeFixture.count(bridge, AeronBridgeCounter.REPUBLISHED) == MESSAGES,
                    "all messages to be republished");
            }

            try (ChildJvm child = ChildJvm.start(
                ReplayProcess.class, fixture.aeronDirectory(), Integer.toString(STREAM), Integer.toString(MESSAGES),
                Long.toString(fixture.engines.get(1).nodeId())))
            {
                final String[] line = new String[1];
                final Thread reader = new Thread(() -> line[0] = child.line());
                reader.start();
                // Keep running the bridge during the replay, so that its publication stays open.
                fixture.await(() -> !reader.isAlive(), "the other process");
                assertEquals("replayed " + MESSAGES, line[0]);
                assertEquals(0, child.exitCode());
            }
        }
    }

    private static void publish(final BridgeFixture fixture)
    {
        final GossipClient client = fixture.client(1, new ClientContext().publishOnly(true));
        final NumberedMessages outgoing = new NumberedMessages();
        for (int i = 0; i < MESSAGES; i++)
        {
            final int number = i;
            fixture.await(() -> outgoing.offer(client, TOPIC, number, 4 + number % 2_000) > 0, "the offer to succeed");
        }
        assertTrue(client.isConnected());
    }
}
