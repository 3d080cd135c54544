package io.hearsay.perf.defaults;

import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.openjdk.jmh.annotations.Setup;

/**
 * JGroups with the <code>tcp.xml</code> stack that it ships, which needs no multicast. A put is a broadcast, as in its
 * <code>ReplicatedHashMap</code>, and a request is a pair of unicast messages. Its building blocks would add overhead.
 */
final class JGroupsProduct implements Product, Receiver
{
    private final Setup setup;
    private final JChannel channel;
    private final BlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();

    JGroupsProduct(final Setup setup) throws Exception
    {
        this.setup = setup;
        System.setProperty("jgroups.bind_addr", "127.0.0.1");
        System.setProperty("jgroups.tcpping.initial_hosts", "127.0.0.1[" + setup.ports().get(0) + "]");
        channel = new JChannel("tcp.xml").setReceiver(this);
        channel.getProtocolStack().getTransport().setBindPort(setup.port());
        channel.connect("defaults");
    }

    @Override
    public void receive(final Message message)
    {
        final byte[] bytes =
            Arrays.copyOfRange(message.getArray(), message.getOffset(), message.getOffset() + message.getLength());
        if (message.getDest() == null)
        {
            setup.receiver().accept(bytes);
        }
        else if (setup.index() == 0)
        {
            responses.add(bytes);
        }
        else
        {
            try
            {
                channel.send(new BytesMessage(message.getSrc(), bytes));
            }
            catch (final Exception ex)
            {
                throw new IllegalStateException(ex);
            }
        }
    }

    @Override
    public int memberCount()
    {
        return channel.getView().size();
    }

    @Override
    public void publish(final byte[] message) throws Exception
    {
        channel.send(new BytesMessage(null, message).setFlag(Message.TransientFlag.DONT_LOOPBACK));
    }

    @Override
    public void put(final String key, final byte[] value) throws Exception
    {
        publish(value);
    }

    @Override
    public byte[] request(final byte[] request) throws Exception
    {
        channel.send(new BytesMessage(channel.getView().getMembers().get(1), request));
        return responses.take();
    }

    @Override
    public void close()
    {
        channel.close();
    }
}
