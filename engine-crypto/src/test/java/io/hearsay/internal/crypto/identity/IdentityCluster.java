package io.hearsay.internal.crypto.identity;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.protection.NodeKeys;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;

/**
 * A simulated cluster with node identities and real handshakes. Node i uses member number i.
 */
final class IdentityCluster implements AutoCloseable
{
    final SimulatedCluster nodes;
    final OperatorKey operator = new OperatorKey(bytes(99));
    final List<Handshakes> handshakes = new ArrayList<>();
    /** The sender keys of each node, in start order. */
    final List<NodeKeys> keys = new ArrayList<>();
    /** Creates each node's handshake worker. */
    Supplier<Handshakes.Worker> workers = InlineWorker::new;
    private Supplier<MacVector> newestAuthenticator;
    private int startedCount;
    private long fixedId;
    TrustList list = TrustList.create(operator);
    /** The initial trust list, before any member was revoked. */
    final TrustList firstList;
    private final Random random;
    private final List<Identity> identities = new ArrayList<>();

    /** @param memberCount the number of members in the trust list, including members that never start. */
    IdentityCluster(final long seed, final int memberCount)
    {
        random = new Random(seed);
        nodes = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, 1 << 20);
        for (int i = 0; i < memberCount; i++)
        {
            identities.add(Identity.generate(random));
            list = list.add("node-" + i, identities.get(i).publicKey(), operator);
        }
        firstList = list;
        nodes.originAuthentication(MacVector.MAX_MEMBERS, index -> newestAuthenticator.get());
        nodes.protections(settings -> protection(identities.get(startedCount++), list, settings));
    }

    private PacketProtection protection(final Identity identity, final TrustList known, final Settings settings)
    {
        try (ClusterKey key = ClusterKey.take(bytes(1)))
        {
            return new ClusterProtection().key(key).settings(settings)
                .senderKeys(random, nodeKeys -> handshakes(nodeKeys, identity, known)).build();
        }
    }

    private SenderKeys handshakes(final NodeKeys nodeKeys, final Identity identity, final TrustList known)
    {
        final Handshakes added = new Handshakes(nodeKeys, identity, known, random, workers.get());
        handshakes.add(added);
        newestAuthenticator = () -> new MacVector(identity, known, "");
        keys.add(nodeKeys);
        return fixedId == 0 ? added : withFixedId(added);
    }

    /** Makes the next node start with an existing node's ID, as a cloned machine would. */
    private SenderKeys withFixedId(final SenderKeys real)
    {
        return intercepted(real, (proxy, method, arguments) ->
        {
            final long id = fixedId;
            fixedId = 0;
            return method.invoke(real, method.getName().equals("nodeId") && id != 0 ? new Object[]{id} : arguments);
        });
    }

    private static SenderKeys intercepted(final SenderKeys real, final InvocationHandler handler)
    {
        return (SenderKeys)Proxy.newProxyInstance(
            real.getClass().getClassLoader(), new Class<?>[]{SenderKeys.class}, handler);
    }

    /** Starts another node with the cluster key and the given identity and trust list. */
    SimulatedNode start(final Identity identity, final TrustList known)
    {
        nodes.protections(settings -> protection(identity, known, settings));
        final SimulatedNode node = nodes.add();
        node.attach(new SimulatedClient());
        nodes.discoverAll();
        return node;
    }

    /** Starts a clone with the same identity and node ID as an existing node. */
    SimulatedNode startClone(final int index)
    {
        fixedId = nodes.node(index).agent().nodeId();
        return start(identities.get(index), list);
    }

    Identity identity(final int member)
    {
        return identities.get(member);
    }

    /** Revokes a member and gives the new trust list to one node. */
    void remove(final int member, final int at)
    {
        list = list.remove("node-" + member, operator);
        handshakes.get(at).offer(list);
    }

    static byte[] bytes(final int first)
    {
        final byte[] bytes = new byte[ClusterKey.LENGTH];
        for (int i = 0; i < bytes.length; i++)
        {
            bytes[i] = (byte)(first + 37 * i);
        }
        return bytes;
    }

    @Override
    public void close()
    {
        nodes.nodes().forEach(node -> node.agent().onClose());
    }
}
