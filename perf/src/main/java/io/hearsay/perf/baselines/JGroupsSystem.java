package io.hearsay.perf.baselines;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.util.MessageBatch;

/**
 * Runs JGroups with its standard <code>udp.xml</code> stack, modified to use unicast so that all traffic stays on
 * loopback. Members in different processes discover each other through a file. JGroups uses internal threads, and
 * sending blocks when the receivers cannot keep up.
 */
final class JGroupsSystem implements LoadSystem
{
    private static final String STACK = "jgroups-loopback.xml";
    private static final String CLUSTER = "load";
    private static final String DISCOVERY = "<LOCAL_PING/>";

    private final List<JChannel> channels = new ArrayList<>();
    private final JChannel[] byNode;

    JGroupsSystem(final LoadSpec spec, final ProcessLayout layout, final DeliveryHandler deliveryHandler)
    {
        byNode = new JChannel[spec.nodes()];
        try
        {
            for (int i = 0; i < spec.nodes(); i++)
            {
                if (layout.isLocal(i))
                {
                    final JChannel channel = new JChannel(new ByteArrayInputStream(stack(layout)));
                    byNode[i] = channel;
                    channels.add(channel);
                    channel.setReceiver(new Node(i, deliveryHandler));
                    channel.connect(CLUSTER);
                }
            }
            StartupWait.await(
                () -> channels.stream().allMatch((channel) -> channel.getView().size() == spec.nodes()),
                "all members are in the view");
        }
        catch (final Exception ex)
        {
            close();
            throw new IllegalStateException(ex);
        }
    }

    private static byte[] stack(final ProcessLayout layout) throws IOException
    {
        try (InputStream stack = JGroupsSystem.class.getResourceAsStream(STACK))
        {
            final String text = new String(stack.readAllBytes(), StandardCharsets.UTF_8);
            final String discovery = layout.isOneProcess() ? DISCOVERY :
                "<FILE_PING location=\"" + layout.directory() + "/jgroups" + "\"/>";
            return text.replace(DISCOVERY, discovery).getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Receives the messages of one node. JGroups calls it concurrently for different senders. */
    private static final class Node implements Receiver
    {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private final int number;
        private final DeliveryHandler deliveryHandler;

        Node(final int number, final DeliveryHandler deliveryHandler)
        {
            this.number = number;
            this.deliveryHandler = deliveryHandler;
        }

        @Override
        public synchronized void receive(final Message message)
        {
            buffer.wrap(message.getArray(), message.getOffset(), message.getLength());
            deliveryHandler.onMessage(number, buffer, 0);
        }

        @Override
        public synchronized void receive(final MessageBatch batch)
        {
            for (final Message message : batch)
            {
                receive(message);
            }
        }
    }

    @Override
    public Agent engine(final int node)
    {
        return null;
    }

    @Override
    public boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        // Copy the payload, because JGroups retains the array until all members have received the message.
        final byte[] payload = new byte[length];
        buffer.getBytes(0, payload);
        try
        {
            byNode[publisher].send(
                new BytesMessage(null, payload).setFlag(Message.TransientFlag.DONT_LOOPBACK));
            return true;
        }
        catch (final Exception ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(channels);
    }
}
