package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.keys.KeyFiles;
import io.hearsay.internal.keys.KeyRotation;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineInfo;
import io.hearsay.internal.shm.TableFile;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;

/**
 * An engine without the gossip protocol. It delivers each published message to all subscribed clients as a
 * single-message batch, unless the test pauses delivery.
 */
public final class FakeEngine implements Agent
{
    /** The default node ID, which is the origin of all messages. */
    public static final long ORIGIN = 42;

    private static final long ALWAYS_ALIVE_MS = Long.MAX_VALUE / 2;

    public final List<Throwable> errors = new ArrayList<>();
    public final List<byte[]> published = new ArrayList<>();
    public final List<ClientPort> ports = new ArrayList<>();
    public final EngineAgent agent;
    public final EngineCounters counters;
    public final EngineFile file;
    public volatile boolean isDraining = true;
    final EngineResources resources;
    final ProtocolAgent protocol;
    final Wakeups wakeups;
    public int maxClients = 8;
    public int closeCount;
    Error closeFault;
    Error cycleFault;
    int cycleCount;
    boolean hasLeft = true;
    private final UnsafeBuffer batch = new UnsafeBuffer(java.nio.ByteBuffer.allocateDirect(16 * 1024));
    private final long nodeId;
    private long sequence;

    public FakeEngine(final Path path) throws IOException
    {
        this(path, ORIGIN);
    }

    public FakeEngine(final Path path, final long nodeId) throws IOException
    {
        this.nodeId = nodeId;
        final EngineDirectory directory = EngineDirectory.claim(path);
        file = EngineFile.create(path, new EngineInfo(
            ProcessHandle.current().pid(),
            ALWAYS_ALIVE_MS,
            nodeId,
            EngineOption.CLIENT_LIVENESS_TIMEOUT.defaultValue(),
            64 * 1024,
            64 * 1024,
            16,
            8));
        counters = new EngineCounters(
            new CountersManager(file.metadata(), file.values()), file.fields(), file.status(), 16, 8);
        final CounterReader counterReader = new CounterReader(counters, file);
        final EngineErrors log = new EngineErrors(file.errorLog(), counterReader, errors::add);
        final KeyRotation keys = new KeyRotation(
            new ClusterProtection().algorithm(Algorithm.NONE).build(),
            new KeyFiles(List.of(), ""), file.keyTable(), new Conditions(log, () -> 0, () -> 0));
        resources = new EngineResources(
            directory,
            file,
            counters,
            counterReader,
            log,
            new Conditions(log, Host.REAL, Host.REAL, counterReader::engineConditions),
            new EngineClock(Host.REAL::nanoTime, Host.REAL::time),
            null,
            TableFile.create(Disk.REAL, path, (int)EngineOption.TABLE_LENGTH.min(), 1),
            null,
            EngineOption.CLOSE_TIMEOUT.defaultValue(),
            1);
        protocol = new ProtocolAgent(
            this, () -> this.nodeId, this::attach, this::detach, this::abandon, () -> {}, () -> hasLeft,
            () -> Long.MAX_VALUE);
        wakeups = new Wakeups(resources, null, () -> 0, new Host() {}); // The clients are in another process.
        agent = new EngineAgent(resources, protocol, keys, wakeups, "fake", Long.MAX_VALUE);
    }

    ClientRegistry newRegistry(final ProtocolAgent served)
    {
        return new ClientRegistry(
            resources, served, wakeups, new ClientAdmission(resources, () -> false), agent.fileTasks());
    }

    private boolean attach(final ClientPort port)
    {
        return ports.size() < maxClients && ports.add(port);
    }

    private boolean detach(final long clientId)
    {
        for (final ClientPort port : ports)
        {
            if (port.id() == clientId)
            {
                drain(port);
                ports.remove(port);
                port.onClosed(ClientPort.CLOSED_BY_CLIENT);
                return true;
            }
        }

        return false;
    }

    private boolean abandon(final long clientId)
    {
        for (final ClientPort port : ports)
        {
            if (port.id() == clientId)
            {
                counters.increment(CounterDescriptor.CLIENT_TIMEOUTS);
                drain(port);
                disconnect(port, ClientPort.CLOSED_TIMED_OUT);
                return true;
            }
        }

        return false;
    }

    /** Disconnects a client in the same way as the real protocol agent. */
    public void disconnect(final ClientPort port, final int reason)
    {
        ports.remove(port);
        port.onClosed(reason);
    }

    @Override
    public int doWork()
    {
        cycleCount++;
        if (cycleFault != null)
        {
            throw cycleFault;
        }

        int work = 0;
        for (int i = 0; isDraining && i < ports.size(); i++)
        {
            work += drain(ports.get(i));
        }

        return work;
    }

    private int drain(final ClientPort port)
    {
        return port.publications().get(0).publication().read(this::onMessage);
    }

    private void onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        final byte[] payload = new byte[length - PublicationDescriptor.PAYLOAD_OFFSET];
        buffer.getBytes(index + PublicationDescriptor.PAYLOAD_OFFSET, payload);
        published.add(payload);
        BatchFlyweight.putHeader(
            batch, 0, nodeId, ++sequence, buffer.getInt(index + PublicationDescriptor.TOPIC_OFFSET), 0, 1);
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, payload.length);
        final int at = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
        batch.putBytes(at, payload);
        for (final ClientPort port : ports)
        {
            if (port.topics() != null && port.topics().length == 0)
            {
                continue;
            }
            port.delivery().write(DeliveryDescriptor.BATCH_TYPE_ID, batch, 0, at + payload.length);
        }
    }

    @Override
    public void onClose()
    {
        closeCount++;
        if (closeFault != null)
        {
            throw closeFault;
        }
    }

    @Override
    public String roleName()
    {
        return "fake";
    }
}
