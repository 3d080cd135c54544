package io.hearsay.internal.client.connection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.internal.client.delivery.DeliveryContext;
import io.hearsay.internal.client.delivery.JournalMark;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.client.request.Requests;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.rings.RingReader;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.DoorbellLink;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineHandle;
import io.hearsay.internal.shm.EngineInfo;
import org.agrona.IoUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * A client connection over real memory-mapped files, together with the engine's view of those files. All connections in
 * a JVM share one <code>engine.dat</code>, and each has a separate client file.
 */
final class StressedConnection implements ControlledMessageHandler
{
    private static final long ALWAYS_ALIVE_MS = Long.MAX_VALUE / 2;
    private static final long LIVENESS_TIMEOUT_NS = 1L << 60;
    private static final int RING_LENGTH = ClientFileDescriptor.MIN_RING_LENGTH;
    private static final AtomicLong NEXT_ID = new AtomicLong(1);
    private static final GapHandler NO_GAPS = (nodeId, first, last, cause) ->
    {
        throw new IllegalStateException("Unexpected gap: " + cause);
    };
    private static final Path DIRECTORY = newDirectory();
    private static final EngineFile ENGINE = newEngine();

    final ClientFile engineEnd;
    final ClientConnection connection;
    private final RingReader publication;
    private int publishedCount;

    StressedConnection()
    {
        try
        {
            final ClientFile file = ClientFile.create(DIRECTORY, new ClientInfo(
                NEXT_ID.getAndIncrement(), ProcessHandle.current().pid(), RING_LENGTH, RING_LENGTH, 0, null));
            engineEnd = ClientFile.open(DIRECTORY, file.id());
            final ClientContext context = new ClientContext();
            final MemberMap members = new MemberMap(null);
            final Requests requests =
                new Requests(new Attachment(DIRECTORY, null, context, members, Host.REAL, false), context);
            connection = new ClientConnection(
                new Connector(DIRECTORY, null, context, Host.REAL, false),
                new DeliveryContext(Host.REAL, members, NO_GAPS, requests, new JournalMark(), null),
                file, new EngineHandle(DIRECTORY, EngineFile.open(DIRECTORY), null, null),
                new DoorbellLink(DIRECTORY, null), null);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        publication = new RingReader(engineEnd.publication());
        engineEnd.state(ClientFileDescriptor.STATE_ATTACHED, 0);
    }

    private static Path newDirectory()
    {
        try
        {
            final Path memory = Path.of("/dev/shm");
            final Path directory = Files.isWritable(memory) ?
                Files.createTempDirectory(memory, "hearsay-stress-") : Files.createTempDirectory("hearsay-stress-");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> IoUtil.delete(directory.toFile(), true)));
            return directory;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static EngineFile newEngine()
    {
        try
        {
            return EngineFile.create(DIRECTORY, new EngineInfo(
                ProcessHandle.current().pid(),
                ALWAYS_ALIVE_MS,
                1,
                LIVENESS_TIMEOUT_NS,
                RING_LENGTH,
                RING_LENGTH,
                1,
                1));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns the engine's view of the client's delivery ring. */
    RingBuffer delivery()
    {
        return engineEnd.delivery();
    }

    /** Claims, writes and commits a message in the same way as a client's offer. */
    long offer(final UnsafeBuffer message)
    {
        if (!connection.enter())
        {
            return GossipClient.CLOSED;
        }

        try
        {
            return connection.main.offer(message, 0, message.capacity(), 0, GossipClient.RELIABLE);
        }
        finally
        {
            connection.exit();
        }
    }

    /** Drains the publication ring and returns the total number of messages read. */
    int publish()
    {
        int idle = 0;
        while (idle < 2)
        {
            idle = publication.read(this, Integer.MAX_VALUE) > 0 ? 0 : idle + 1;
        }
        return publishedCount;
    }

    /** Skips the uncommitted claim at the head of the ring, as the engine does for a dead client. */
    void skipClaim()
    {
        publication.skipClaim();
    }

    /** Returns 1 if the client has detached, and otherwise 0. */
    int detaches()
    {
        return engineEnd.isDetached() ? 1 : 0;
    }

    /** Deletes the client file and closes the engine's mapping of it. */
    void release()
    {
        deleteFile();
        engineEnd.close();
    }

    void deleteFile()
    {
        try
        {
            engineEnd.delete();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public Action onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        publishedCount += typeId == PublicationDescriptor.MESSAGE_TYPE_ID ? 1 : 0;
        return Action.CONTINUE;
    }
}
