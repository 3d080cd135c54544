package io.hearsay.internal.core.agent;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Fuzzes a running agent with authenticated but malicious datagrams, interleaved with client activity, send failures
 * and packet loss. The agent must not throw, deliver a message twice, send an invalid packet or exceed a capacity
 * limit. Afterward it must still exchange messages with an honest peer in both directions. Each input encodes a
 * sequence of steps; see {@link #step}.
 */
class AgentFuzzer
{
    private static final int MAX_STEPS = 400;
    private static final int CLIENTS = 3;
    private static final int[] LENGTHS = {4, 40, 400, 1_400, 4_000, 8_096};
    private static final FuzzedClient[] EXTRA_CLIENTS = {new FuzzedClient(), new FuzzedClient(), new FuzzedClient()};

    private FuzzBytes bytes;
    private FuzzedWorld world;
    private FuzzPacketDecoder decoder;
    private boolean[] isAttached;
    private long nextClientId;

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldSurviveAnySequenceOfDatagrams(final byte[] input)
    {
        bytes = new FuzzBytes(input);
        world = new FuzzedWorld();
        decoder = new FuzzPacketDecoder(world);
        isAttached = new boolean[CLIENTS];
        nextClientId = 100;
        try
        {
            for (int i = 0; i < MAX_STEPS && !bytes.isEmpty(); i++)
            {
                step(bytes.nextByte());
                checkExtraClients();
            }
            world.assertRecovers();
            checkExtraClients();
        }
        finally
        {
            world.victim.agent.onClose();
            world.honest.agent.onClose();
        }
    }

    private void step(final int choice)
    {
        final int address = 1 + (choice >> 4 & 3);
        switch (choice & 15)
        {
            case 1 -> world.receive(address, decoder.noise(bytes));
            case 2 -> world.receive(address, decoder.body(bytes));
            case 3 -> world.receive(address, decoder.messages(bytes, PacketFlyweight.PUSH_MESSAGE));
            case 4 -> world.receive(address, decoder.routed(bytes));
            case 5 -> world.receive(address, decoder.messages(bytes, PacketFlyweight.PULL_RESPONSE));
            case 6 -> world.receive(address, decoder.acks(bytes));
            case 7, 8 -> world.receive(address, decoder.statuses(bytes));
            case 9 -> world.receive(address, decoder.request(bytes));
            case 10 -> offer(world.client);
            case 11 -> offer(world.honestClient);
            case 12 -> operateExtraClient(choice >> 4);
            case 13 -> discover(bytes.nextByte());
            case 14 -> injectNetworkFault(choice >> 4);
            default -> advanceTime(choice >> 4);
        }
    }

    private void advanceTime(final int choice)
    {
        final long ns = FuzzedWorld.duration(choice == 0 ? bytes.nextByte() : choice);
        for (int i = choice & 3; i >= 0; i--)
        {
            world.step(ns);
        }
    }

    private void offer(final FuzzedClient client)
    {
        final int choice = bytes.nextByte();
        for (int i = choice >> 4 & 7; i >= 0; i--)
        {
            client.offer(
                LENGTHS[(choice & 15) % LENGTHS.length],
                choice > 127 ? PublicationDescriptor.BEST_EFFORT : PublicationDescriptor.RELIABLE,
                choice);
        }
    }

    private void operateExtraClient(final int choice)
    {
        final int index = choice % CLIENTS;
        final FuzzedClient client = EXTRA_CLIENTS[index];
        final int operation = bytes.nextByte();
        if (!isAttached[index] || client.port().closedCount() > 0)
        {
            isAttached[index] = true;
            client.reset(nextClientId++, (operation & 2) != 0, (operation & 4) != 0);
            assertTrue(world.victim.agent.attach(client.port()));
            return;
        }

        switch (operation & 7)
        {
            case 0 -> world.victim.agent.detach(client.port().id());
            case 1 -> world.victim.agent.abandon(client.port().id());
            case 2, 3 -> offer(client);
            default -> client.poll(1 + (operation >> 3));
        }
    }

    private void discover(final int addressMask)
    {
        final List<String> addresses = new ArrayList<>();
        addresses.add("x:" + FuzzedWorld.HONEST_ADDRESS);
        for (int i = 0; i < 5; i++)
        {
            if ((addressMask >> i & 1) != 0)
            {
                addresses.add("x:" + (1 + i));
            }
        }
        world.victim.agent.discovered(addresses.toArray(new String[0]));
    }

    private void injectNetworkFault(final int choice)
    {
        switch (choice & 3)
        {
            case 0 -> world.victim.transport.sendResult(0);
            case 1 -> world.victim.transport.sendResult(PacketTransport.BACK_PRESSURED);
            case 2 -> world.victim.transport.sendResult(PacketTransport.FAILED);
            default -> world.lossCount = bytes.nextByte();
        }
    }

    private void checkExtraClients()
    {
        for (int i = 0; i < CLIENTS; i++)
        {
            assertTrue(!isAttached[i] || EXTRA_CLIENTS[i].port().closedCount() <= 1, "The client was closed twice");
        }
    }

    /** Returns one seed input for each kind of step, and one input that combines all kinds. */
    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        final ByteArrayOutputStream allKinds = new ByteArrayOutputStream();
        seeds.add(new byte[0]);
        for (int kind = 0; kind < 16; kind++)
        {
            final ByteArrayOutputStream singleKind = new ByteArrayOutputStream();
            for (int i = 0; i < 6; i++)
            {
                final byte[] step = new byte[24];
                step[0] = (byte)(kind | i << 4);
                for (int j = 1; j < step.length; j++)
                {
                    step[j] = (byte)(i + j % 3);
                }
                singleKind.writeBytes(step);
                singleKind.write(0x30);
                allKinds.writeBytes(step);
            }
            seeds.add(singleKind.toByteArray());
        }
        seeds.add(allKinds.toByteArray());
        return seeds;
    }
}
