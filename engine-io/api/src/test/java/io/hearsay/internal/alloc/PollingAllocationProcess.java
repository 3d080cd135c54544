package io.hearsay.internal.alloc;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.hearsay.Hearsay;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.CloseReason;
import io.hearsay.engine.ControlledMessageHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageClaim;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.OfferResult;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.ResponseHandler.Outcome;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TestEngines;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.host.Host;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs two engines and their clients on one thread. For each operation of the polling API, it prints the bytes that a
 * batch of calls allocates in steady state, including the duty cycles and polls that complete the calls.
 */
final class PollingAllocationProcess
{
    private static final int CALLS_PER_BATCH = 50;
    private static final int MAX_BATCHES = 100;
    private static final long WAIT_NS = 100_000;
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);
    private static final int ECHOED = 1;
    private static final int DECLINED = 2;
    private static final int IGNORED = 3;

    private final Map<String, Long> results;
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[8_000]);
    private final AgentInvoker engines;
    private final GossipClient client;
    private final GossipClient server;
    private final MessageHandler ignore = (buffer, offset, length, header) -> {};
    private Outcome outcome;
    private final ResponseHandler onResponse = (result, buffer, offset, length) -> outcome = result;
    private long position;

    private PollingAllocationProcess(
        final Map<String, Long> results, final AgentInvoker engines, final GossipEngine a, final GossipEngine b)
    {
        this.results = results;
        this.engines = engines;
        client = GossipClient.attach(a.directory(), context());
        server = GossipClient.attach(b.directory(), context().requestHandler(this::onRequest));
    }

    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        final Map<String, Long> results = new TreeMap<>();
        final GossipEngine a = GossipEngine.launch(engineContext(Path.of(args[0], "a")));
        final GossipEngine b = GossipEngine.launch(engineContext(Path.of(args[0], "b")).discovery(a.localAddress()));
        final AgentInvoker engines =
            new AgentInvoker(LangUtil::rethrowUnchecked, null, new CompositeAgent(a.agent(), b.agent()));
        engines.start();
        try (Hearsay node = TestEngines.builder(Path.of(args[0], "c")).build().start())
        {
            results.put("GossipEngine.of/1", allocation(() -> GossipEngine.of(node)));
        }

        // The clients of the second host stand for those of another process.
        for (final Host host : List.of(Host.REAL, new Host() {}))
        {
            Host.CURRENT.set(host);
            new PollingAllocationProcess(results, engines, a, b).run(a);
        }
        results.forEach((name, length) -> System.out.println(name + " " + length));
        Runtime.getRuntime().halt(0);
    }

    /** The index of the log grows until the log is full, so a short log reaches its steady state sooner. */
    private static GossipEngine.Context engineContext(final Path directory)
    {
        return TestEngines.context(directory).externalAgent(true).logLength(512 * 1024);
    }

    private static ClientContext context()
    {
        return new ClientContext().attachTimeoutNs(0).manualKeepAlive(true).gapHandler((id, first, last, cause) -> {});
    }

    private void run(final GossipEngine engine)
    {
        while (!client.awaitMembers(2, 0, TimeUnit.NANOSECONDS) || !server.awaitMembers(2, 0, TimeUnit.NANOSECONDS) ||
            !server.table("t").awaitInitialSync(0, TimeUnit.NANOSECONDS))
        {
            step();
        }

        measure("GossipEngine.agent/0", engine::agent);
        measure("GossipEngine.directory/0", engine::directory);
        measure("GossipEngine.localAddress/0", engine::localAddress);
        measure("GossipEngine.nodeId/0", engine::nodeId);
        measure("GossipEngine.isClosed/0", engine::isClosed);
        measureWait("GossipEngine.awaitMembers/3", () -> engine.awaitMembers(3, WAIT_NS, TimeUnit.NANOSECONDS));
        measureOffers(server.nodeId(), client.newClaim());
        measureRequests(server.nodeId());
        measureQueries();
        measureTable(client.table("t"));
        measureValues(TopicName.of("prices"));

        client.offer(bytes, 0, 8);
        while (server.poll((buffer, offset, length, header) -> measureHeader(header), 1) == 0)
        {
            engines.invoke();
        }
        CloseHelper.closeAll(client, server);
    }

    private void measureOffers(final long nodeId, final MessageClaim claim)
    {
        measureOffer("GossipClient.offer/3", () -> client.offer(bytes, 0, 8));
        measureOffer("GossipClient.offer/4", () -> client.offer(bytes, 0, 8_000, 1_000));
        measureOffer("GossipClient.offer/5", () -> client.offer(bytes, 0, 8, 1_000, GossipClient.RELIABLE));
        measureOffer("GossipClient.offer/7", () ->
            client.offer(bytes, 0, 8, 1_000, GossipClient.RELIABLE, 1, TimeUnit.NANOSECONDS));
        final int named = TopicName.of("prices").number();
        final SharedTable table = client.table("busy");
        measureOffer("named", () ->
        {
            // Such an offer reads the rates of slow listeners every few milliseconds, among all table changes.
            table.put(bytes, 0, 8, bytes, 0, 8);
            Host.REAL.pause(2 * WAIT_NS);
            return client.offer(bytes, 0, 8_000, named);
        });
        measureOffer("GossipClient.offerTo/4", () -> client.offerTo(nodeId, bytes, 0, 8));
        measureOffer("GossipClient.offerTo/5", () -> client.offerTo(nodeId, bytes, 0, 8_000, 1_000));
        measureOffer("GossipClient.tryClaim/2,MessageClaim.buffer/0,MessageClaim.commit/0", () ->
        {
            final long result = client.tryClaim(8, claim);
            claim.buffer().putLong(0, result);
            claim.commit();
            return result;
        });
        measure("GossipClient.tryClaim/4,MessageClaim.abort/0", () ->
        {
            client.tryClaim(8, 1_000, GossipClient.BEST_EFFORT, claim);
            claim.abort();
        });
    }

    private void measureRequests(final long nodeId)
    {
        measure("GossipClient.request/8,GossipClient.respond/4", () -> request(nodeId, ECHOED, HOUR_NS, Outcome.OK));
        measure("GossipClient.declineRequest/1", () -> request(nodeId, DECLINED, HOUR_NS, Outcome.NO_RESPONDER));
        measure("timeout", () -> request(nodeId, IGNORED, 1, Outcome.TIMEOUT));
        measure("expired", () -> request(nodeId, IGNORED, 0, Outcome.TIMEOUT));
    }

    private void measureQueries()
    {
        measure("GossipClient.poll/2", () ->
        {
            client.poll((buffer, offset, length, header) -> {}, 1);
            step();
        });
        measure("GossipClient.controlledPoll/2", () ->
            client.controlledPoll((buffer, offset, length, header) -> ControlledMessageHandler.Action.CONTINUE, 1));
        measureWait("GossipClient.awaitConfirmed/3", () ->
            client.awaitConfirmed(Long.MAX_VALUE, WAIT_NS, TimeUnit.NANOSECONDS));
        measureWait("GossipClient.awaitSpace/2", () -> client.awaitSpace(WAIT_NS, TimeUnit.NANOSECONDS));
        measureWait("GossipClient.awaitDelivery/2", () -> client.awaitDelivery(WAIT_NS, TimeUnit.NANOSECONDS));
        measureWait("GossipClient.awaitMembers/3", () -> client.awaitMembers(3, WAIT_NS, TimeUnit.NANOSECONDS));
        measure("GossipClient.isConfirmed/1", () -> client.isConfirmed(position));
        measure("GossipClient.memberCount/1", () -> client.memberCount(position));
        measure("GossipClient.memberCount/2", () -> client.memberCount(1, position));
        measure("GossipClient.maxMessageLength/0", client::maxMessageLength);
        measure("GossipClient.minMembers/0", client::minMembers);
        measure("GossipClient.confirmedPosition/0", client::confirmedPosition);
        measure("GossipClient.unconfirmedPosition/0", client::unconfirmedPosition);
        measure("GossipClient.replayedPosition/0", client::replayedPosition);
        measure("GossipClient.isReplaying/0", client::isReplaying);
        measure("GossipClient.keepAlive/0", client::keepAlive);
        measure("GossipClient.isConnected/0", client::isConnected);
        measure("GossipClient.isClosed/0", client::isClosed);
        measure("GossipClient.closeReason/0", client::closeReason);
        measure("GossipClient.id/0", client::id);
        measure("GossipClient.nodeId/0", client::nodeId);
    }

    private void measureTable(final SharedTable table)
    {
        final ChangeHandler handler = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> table.size();
        measureOffer("SharedTable.put/6", () -> table.put(bytes, 0, 1, bytes, 0, 2_000));
        measureOffer("SharedTable.put/8", () -> table.put(bytes, 0, 2, bytes, 0, 8, 1, TimeUnit.HOURS));
        measureOffer("SharedTable.putEphemeral/6", () -> table.putEphemeral(bytes, 0, 3, bytes, 0, 8));
        measureOffer("SharedTable.remove/3", () -> table.remove(bytes, 0, 4));
        measureOffer("SharedTable.get/5,SharedTable.forEach/1,SharedTable.size/0,SharedTable.poll/2", () ->
        {
            table.put(bytes, 0, 5, bytes, 0, 7);
            final long result = table.put(bytes, 0, 5, bytes, 0, 8);
            assertEquals(8, table.get(bytes, 0, 5, bytes, 0));
            assertEquals(2_000, table.get(bytes, 0, 1, bytes, 0));
            assertEquals(4, table.forEach(handler));
            table.poll(handler, 10);
            return result;
        });
        measure("SharedTable.header/0", table::header);
        measure("EntryHeader.nodeId/0", table.header()::nodeId);
        measure("EntryHeader.writtenAtUs/0", table.header()::writtenAtUs);
        measure("EntryHeader.expiresAtUs/0", table.header()::expiresAtUs);
        measure("EntryHeader.isEphemeral/0", table.header()::isEphemeral);
        measureOffer("SharedTable.withdraw/3,SharedTable.forEach/4,SharedTable.watchPrefix/3", () ->
        {
            table.putEphemeral(bytes, 0, 6, bytes, 0, 8);
            assertEquals(1, table.forEach(bytes, 0, 6, handler));
            table.watchPrefix(bytes, 0, 6);
            return table.withdraw(bytes, 0, 6);
        });
        table.poll(handler, 10);
        measureWait("SharedTable.awaitChange/2", () -> table.awaitChange(WAIT_NS, TimeUnit.NANOSECONDS));
        measureWait("SharedTable.awaitInitialSync/2", () -> table.awaitInitialSync(WAIT_NS, TimeUnit.NANOSECONDS));
    }

    private void measureValues(final TopicName name)
    {
        measure("TopicName.putPrefix/2", () -> name.putPrefix(bytes, 100));
        measure("TopicName.matches/4", () -> name.matches(name.number(), bytes, 100, 20));
        measure("TopicName.valueOffset/3", () -> name.valueOffset(bytes, 100, 20));
        measure("TopicName.equals/1", () -> name.equals(name));
        measure("TopicName.number/0", name::number);
        measure("TopicName.prefixLength/0", name::prefixLength);
        measure("TopicName.hashCode/0", name::hashCode);
        measure("TopicName.toString/0", name::toString);
        measure("OfferResult.of/1,OfferResult.explanation/0", () -> OfferResult.of(GossipClient.CLOSED).explanation());
        measure("CloseReason.explanation/0", CloseReason.NONE::explanation);
    }

    private void measureHeader(final MessageHeader header)
    {
        measure("MessageHeader.nodeId/0", header::nodeId);
        measure("MessageHeader.sender/0", header::sender);
        measure("MessageHeader.sequence/0", header::sequence);
        measure("MessageHeader.topic/0", header::topic);
        measure("MessageHeader.publishedAtMs/0", header::publishedAtMs);
        measure("MessageHeader.hops/0", header::hops);
        measure("MessageHeader.isHistory/0", header::isHistory);
        measure("MessageHeader.isLocal/0", header::isLocal);
        measure("MessageHeader.isPointToPoint/0", header::isPointToPoint);
        measure("MessageHeader.requestTimeoutNs/0", header::requestTimeoutNs);
    }

    private void request(final long nodeId, final int topic, final long timeoutNs, final Outcome expected)
    {
        outcome = null;
        assertTrue(client.request(nodeId, bytes, 0, 64, topic, timeoutNs, TimeUnit.NANOSECONDS, onResponse) > 0);
        while (outcome == null)
        {
            step();
        }
        assertEquals(expected, outcome);
    }

    private void onRequest(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        if (header.topic() == ECHOED)
        {
            server.respond(header, buffer, offset, length);
        }
        else if (header.topic() == DECLINED)
        {
            server.declineRequest(header);
        }
    }

    private void step()
    {
        engines.invoke();
        client.keepAlive();
        server.keepAlive();
        client.poll(ignore, 64);
        server.poll(ignore, 64);
    }

    private void measureOffer(final String names, final LongSupplier offer)
    {
        measure(names, () ->
        {
            while ((position = offer.getAsLong()) == GossipClient.BACK_PRESSURED)
            {
                step();
            }
            assertTrue(position > 0, names);
            step();
        });
    }

    /** Hands the engines to another thread first, because their own thread must not wait. */
    private void measureWait(final String names, final Runnable call)
    {
        CompletableFuture.runAsync(engines::invoke, task -> new Thread(task).start()).join();
        measure(names, call);
    }

    private void measure(final String names, final Runnable call)
    {
        final long length = allocation(call);
        Arrays.stream(names.split(",")).forEach(name -> results.merge(name, length, Math::max));
    }

    private static long allocation(final Runnable call)
    {
        long length = -1;
        for (int batch = 0; batch < MAX_BATCHES && length != 0; batch++)
        {
            length = 0;
            for (int i = 0; i < CALLS_PER_BATCH; i++)
            {
                length += Allocation.of(call);
            }
        }
        return length;
    }
}
