package io.hearsay.internal.engine;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.spi.ClientPort;
import org.agrona.concurrent.Agent;

/**
 * The operations that {@link EngineAgent} invokes on the gossip protocol. Tests supply fake implementations.
 *
 * @param agent runs the protocol's duty cycle.
 * @param nodeId returns the current node ID.
 * @param attach attaches a client, and returns false if the client is rejected.
 * @param detach detaches a client gracefully, and returns false if the client ID is unknown.
 * @param abandon detaches a client whose heartbeat has timed out, and returns false if the client ID is unknown.
 * @param leave starts leaving the cluster.
 * @param hasLeft returns true once the node has left and needs no further duty cycles.
 */
record ProtocolAgent(
    Agent agent,
    LongSupplier nodeId,
    Predicate<ClientPort> attach,
    LongPredicate detach,
    LongPredicate abandon,
    Runnable leave,
    BooleanSupplier hasLeft,
    LongSupplier prepareSleep)
{
    static ProtocolAgent of(final GossipAgent agent)
    {
        return new ProtocolAgent(
            agent, agent::nodeId, agent::attach, agent::detach, agent::abandon, agent::leave, agent::hasLeft,
            agent::prepareSleep);
    }
}
