package io.hearsay.perf.link;

import java.io.IOException;

import io.hearsay.perf.baselines.StartupWait;
import org.agrona.concurrent.UnsafeBuffer;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;

/**
 * JGroups with the <code>tcp.xml</code> stack that it ships, which needs no multicast.
 */
final class JGroupsTransport implements Transport, Receiver
{
    private static final int PORT = 7400;

    private final DeliveryLog log;
    private final JChannel channel;

    JGroupsTransport(final EndpointSpec spec, final DeliveryLog log) throws Exception
    {
        this.log = log;
        System.setProperty("jgroups.bind_addr", spec.address());
        System.setProperty("jgroups.tcpping.initial_hosts", spec.seed() + '[' + PORT + ']');
        channel = new JChannel("tcp.xml").setReceiver(this);
        channel.getProtocolStack().getTransport().setBindPort(PORT);
        channel.connect("shaped-cluster");
    }

    @Override
    public void receive(final Message message)
    {
        log.onMessage(new UnsafeBuffer(message.getArray()), message.getOffset(), message.getLength());
    }

    @Override
    public void awaitEndpoints(final int count)
    {
        StartupWait.await(() -> channel.getView().size() == count, "all members are in the view");
    }

    @Override
    public Channel openChannel()
    {
        return this::send;
    }

    @Override
    public void close()
    {
        // A graceful departure would wait for the queued messages. JGroups leaves no files behind.
    }

    private void send(final UnsafeBuffer message) throws IOException
    {
        try
        {
            // JGroups retains the array until all members have received the message.
            channel.send(
                new BytesMessage(null, message.byteArray().clone()).setFlag(Message.TransientFlag.DONT_LOOPBACK));
        }
        catch (final Exception ex)
        {
            throw new IOException(ex);
        }
    }
}
