package io.hearsay.internal.node;

import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.engine.CloseReason;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.engine.EngineTask;
import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ClientEvents;
import io.hearsay.internal.shm.ReadStamp;
import io.hearsay.internal.shm.ReceiptOutcome;

/** A node's client, together with the operations on it and on its engine that the polling API does not expose. */
public interface EngineConnection
{
    GossipClient client();

    /** Returns the engine that the node owns, or null if the node is attached to another engine. */
    GossipEngine engine();

    /** Opens a table, even if its name is reserved. */
    SharedTable table(String name);

    /** Returns a counter that the engine increments whenever it replaces a value, or null if it is another process. */
    AtomicLong tableGeneration();

    /** Returns the stamp of the value that the latest <code>get</code> on a table has found. */
    ReadStamp lastRead(SharedTable table);

    /** Returns the {@link ReceiptOutcome} of the message that ends at a position. */
    int outcome(long position);

    /** Returns the signal that wakes the client's waiting threads. */
    Signal signal();

    /** Returns a source of any of the given {@link ClientEvents}. */
    EventSource events(int events);

    /** Returns a way to wait for space in the publication ring. */
    Wait spaceWait();

    /** Returns the nanoseconds until the client must be polled or kept alive, even if there are no events. */
    long idleNs();

    /** Sends a heartbeat if one is due, and reattaches if necessary. */
    void keepAlive();

    /** Returns true if the client has been disconnected, and all messages that it had received have been polled. */
    boolean isDrained();

    boolean hasPendingRequests();

    void failPendingRequests();

    /** Makes the engine reduce its receive window by the bytes that are queued beyond the normal capacity. */
    void readAheadLength(int length);

    /** Returns true if a client is attached to the same engine. Accesses the file system. */
    boolean isAttached(long clientId);

    /** Returns true if the engine will soon disconnect the client for reading too slowly. Allocates. */
    boolean isAboutToBeEvicted();

    /** Returns the reason why the engine has disconnected the client, or null if it has not. */
    CloseReason evictionReason();

    long counter(CounterDescriptor descriptor);

    /** Sets a counter of the engine. Has no effect unless the node owns the engine. */
    void setCounter(CounterDescriptor descriptor, long value);

    /** Returns true if the node owns the engine, and that engine has been asked to close. */
    boolean isEngineCloseRequested();

    /** Asks the engine that the node owns to close, without waiting. */
    void requestEngineClose();

    /** Makes the embedded engine's thread run a task that polls the client. */
    void runOnEngineThread(EngineTask task);

    /** Returns true if the calling thread is an engine's thread that polls the client. */
    boolean isEngineThread();

    /** Wakes the thread that polls the client. */
    void wakeConductor();
}
