package io.hearsay.internal.engine;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.spi.ClientPort;
import org.agrona.concurrent.Agent;

/**
 * Calls from the engine's agent to the protocol's. <code>attach</code> is false if the client is refused,
 * <code>detach</code> and <code>abandon</code> (of a dead client) if it is unknown. The duty cycles that follow
 * <code>leave</code> are needed until <code>hasLeft</code>.
 */
record ProtocolAgent(
    Agent agent,
    LongSupplier nodeId,
    Predicate<ClientPort> attach,
    LongPredicate detach,
    LongPredicate abandon,
    Runnable leave,
    BooleanSupplier hasLeft)
{
    static ProtocolAgent of(final GossipAgent agent)
    {
        return new ProtocolAgent(
            agent, agent::nodeId, agent::attach, agent::detach, agent::abandon, agent::leave, agent::hasLeft);
    }
}
