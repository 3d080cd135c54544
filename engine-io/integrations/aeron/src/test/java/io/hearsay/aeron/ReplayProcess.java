package io.hearsay.aeron;

import io.aeron.Subscription;
import io.aeron.archive.client.AeronArchive;
import io.hearsay.engine.ChildJvm;
import io.hearsay.internal.core.testing.Await;

/**
 * A child process that replays an Aeron Archive recording without a Hearsay engine and prints the message count.
 */
public final class ReplayProcess
{
    private static final int REPLAY_STREAM = 99;

    private ReplayProcess()
    {
    }

    /**
     * Replays and verifies the recording.
     *
     * @param args the media driver directory, the recorded stream ID, the expected message count and the origin's node
     *     ID.
     */
    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        try (AeronArchive archive = AeronArchive.connect(context(args[0])))
        {
            System.out.println(replay(
                archive, Integer.parseInt(args[1]), Integer.parseInt(args[2]), Long.parseLong(args[3])));
        }
        catch (final RuntimeException | AssertionError ex)
        {
            System.out.println("failed " + ex);
            System.exit(1);
        }
    }

    /** Returns a configuration for connecting to a local archive over IPC. */
    static AeronArchive.Context context(final String aeronDirectory)
    {
        return new AeronArchive.Context()
            .aeronDirectoryName(aeronDirectory)
            .controlRequestChannel("aeron:ipc")
            .controlResponseChannel("aeron:ipc");
    }

    private static String replay(final AeronArchive archive, final int streamId, final int count, final long nodeId)
    {
        final long[] recording = {-1};
        archive.listRecordingsForUri(
            0, 10, "aeron:ipc", streamId,
            (controlSessionId, correlationId, recordingId, startTimestamp, stopTimestamp, startPosition, stopPosition,
                initialTermId, segmentFileLength, termBufferLength, mtuLength, sessionId, stream, strippedChannel,
                originalChannel, sourceIdentity) -> recording[0] = recordingId);
        final NumberedMessages replayed = new NumberedMessages();
        try (Subscription subscription =
            archive.replay(recording[0], 0, AeronArchive.NULL_LENGTH, "aeron:ipc", REPLAY_STREAM))
        {
            Await.until(
                () -> replayed.poll(subscription, 100) >= 0 && replayed.numbers.size() >= count &&
                    subscription.imageAtIndex(0).position() >= archive.getRecordingPosition(recording[0]),
                count + " messages, of which " + replayed.numbers.size() + " arrived");
        }

        replayed.assertOrdered(count);
        replayed.assertMarked(nodeId);
        return "replayed " + replayed.numbers.size();
    }
}
