package io.hearsay.internal.engine;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.HeartbeatMonitor;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/** The engine's view of an attached client. Its memory is released only after the rings are given up. */
final class AttachedClient implements ClientPort
{
    final ClientFile file;
    private final HeartbeatMonitor life;
    private long foldedDropped;
    private boolean isLeaving;
    private boolean isAbandoned;
    private boolean isClosed;

    AttachedClient(final ClientFile file, final long livenessTimeoutNs, final long nowNs)
    {
        this.file = file;
        life = new HeartbeatMonitor(livenessTimeoutNs, file.heartbeatMs(), nowNs);
    }

    @Override
    public long id()
    {
        return file.id();
    }

    @Override
    public RingBuffer publication()
    {
        return file.publication();
    }

    @Override
    public RingBuffer delivery()
    {
        return file.delivery();
    }

    @Override
    public boolean isOrdered()
    {
        return file.has(ClientFileDescriptor.FLAG_ORDERED);
    }

    @Override
    public boolean deliversLocal()
    {
        return file.has(ClientFileDescriptor.FLAG_OWN);
    }

    @Override
    public boolean fromRetained()
    {
        return file.has(ClientFileDescriptor.FLAG_RETAINED);
    }

    @Override
    public boolean isObserver()
    {
        return file.has(ClientFileDescriptor.FLAG_OBSERVES);
    }

    @Override
    public boolean replays()
    {
        return file.has(ClientFileDescriptor.FLAG_REPLAYS);
    }

    @Override
    public boolean isReattaching()
    {
        return file.has(ClientFileDescriptor.FLAG_REATTACHING);
    }

    @Override
    public boolean follows()
    {
        return file.has(ClientFileDescriptor.FLAG_FOLLOWS);
    }

    @Override
    public boolean isLiveRequested()
    {
        return file.asksForLive();
    }

    @Override
    public void onLive(final long journalPosition)
    {
        file.livePosition(journalPosition);
    }

    @Override
    public void onSettled(final long confirmed, final long givenUp)
    {
        file.settled(confirmed, givenUp);
    }

    @Override
    public String label()
    {
        return "pid " + file.pid();
    }

    @Override
    public int[] topics()
    {
        return file.topics();
    }

    @Override
    public void onClosing(final int reason)
    {
        setClosed(isAbandoned ? ClientPort.CLOSED_TIMED_OUT : reason);
        // A client commits, then reads its state: either it sees the close, or its commit is seen here.
        VarHandle.fullFence();
    }

    @Override
    public void onClosed(final int reason)
    {
        isClosed = true;
        setClosed(isAbandoned ? ClientPort.CLOSED_TIMED_OUT : reason);
    }

    private void setClosed(final int reason)
    {
        file.state(ClientFileDescriptor.STATE_CLOSED, reason);
    }

    /** Whether the client was silent for too long and is still attached. */
    boolean fallsSilent(final long nowNs)
    {
        return !isClosed && !isLeaving && !life.isAlive(file.heartbeatMs(), nowNs);
    }

    /** The client announced its detach, and need not send heartbeats any longer. */
    void onLeaving()
    {
        isLeaving = true;
    }

    /** The client counts as dead. If it is not, it must offer nothing more, as nobody would read it. */
    void onAbandoned()
    {
        isLeaving = true;
        isAbandoned = true;
        setClosed(ClientPort.CLOSED_TIMED_OUT);
    }

    /** Whether the protocol's agent has given up the rings, so that the memory may be released. */
    boolean isClosed()
    {
        return isClosed;
    }

    /** Best-effort messages that the client dropped since the last call; never negative, whatever the client wrote. */
    long takeDropped()
    {
        final long dropped = file.dropped();
        final long delta = dropped - foldedDropped;
        foldedDropped = dropped;
        return Math.max(0, delta);
    }
}
