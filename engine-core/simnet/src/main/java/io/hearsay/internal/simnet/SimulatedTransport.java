package io.hearsay.internal.simnet;

import java.util.ArrayDeque;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2IntHashMap;
import org.agrona.collections.IntHashSet;

/**
 * The socket of one node in a {@link SimulatedNetwork}.
 * <p>
 * To expose bugs, this class is stricter than the UDP transport about handles, the integers that stand for addresses. A
 * handle is valid only if the caller has retained it or it identifies the sender of the datagram being processed. Using
 * any other handle throws an exception. Released handles are reused immediately, so that code with a stale handle
 * visibly sends to the wrong node.
 */
public final class SimulatedTransport implements PacketTransport
{
    private static final int FIRST_EPHEMERAL_PORT = 49_152;
    private static final int EPHEMERAL_PORT_COUNT = 1_024;

    private final SimulatedNetwork network;
    private final ArrayDeque<Datagram> receiveQueue = new ArrayDeque<>(4);
    private final AddressHandles handles = new AddressHandles();
    private final ArrayDeque<Notification> notifications = new ArrayDeque<>(0);

    /** The addresses whose exit this transport watches for. */
    private final IntHashSet watched = new IntHashSet(0);

    /** The destination of each open flow, by the address of its local port. */
    private final Int2IntHashMap remoteByPort = new Int2IntHashMap(SimulatedAddresses.NONE);
    private int flowCount;
    private int addressIndex;
    private Consumer<byte[]> pollObserver;
    private Consumer<byte[]> sendObserver = (packet) -> {};
    private Runnable arrivalHandler = () -> {};
    private int maxDatagramLength = 1_408;
    private int receiveCapacity = Integer.MAX_VALUE;
    private int maxMulticastLength = -1;
    private boolean isBackPressured;
    private boolean isClosed;

    /** The end of a watch connection or a refusal, which waits to be polled. */
    private record Notification(int address, boolean isRefusal)
    {
    }

    SimulatedTransport(final SimulatedNetwork network, final int addressIndex)
    {
        this.network = network;
        this.addressIndex = addressIndex;
    }

    /** Returns the address to which this transport is bound. */
    public String address()
    {
        return network.addresses().name(addressIndex);
    }

    /** Returns the index of the local address in the network's address table. */
    int addressIndex()
    {
        return addressIndex;
    }

    /**
     * Rebinds this transport to an unused address, as after a NAT or DHCP change. Datagrams in flight to the old
     * address are lost.
     */
    public void move(final String newAddress)
    {
        final int before = addressIndex;
        addressIndex = network.addresses().indexOf(newAddress);
        network.bind(this);
        network.unbind(this, before);
    }

    /** Sets the maximum length in bytes of a datagram into which the engine batches several messages. */
    public SimulatedTransport maxDatagramLength(final int length)
    {
        maxDatagramLength = length;
        return this;
    }

    /**
     * Enables sending to and receiving from the multicast group.
     *
     * @param maxLength the longest multicast datagram that reaches this transport, in bytes. With 0, none is received.
     * @return this for a fluent API.
     */
    public SimulatedTransport multicast(final int maxLength)
    {
        maxMulticastLength = maxLength;
        return this;
    }

    /** Sets the capacity of the receive queue in datagrams. Datagrams that arrive at a full queue are dropped. */
    public SimulatedTransport receiveCapacity(final int datagrams)
    {
        receiveCapacity = datagrams;
        return this;
    }

    /** Starts or stops simulating a full socket send buffer. */
    public void backPressured(final boolean isFull)
    {
        isBackPressured = isFull;
    }

    /**
     * Sets a callback that runs when a datagram enters the receive queue. The callback must not poll this transport.
     */
    public void onArrival(final Runnable handler)
    {
        arrivalHandler = handler;
    }

    /** Returns true if a datagram is waiting to be polled. */
    public boolean isReadable()
    {
        return !receiveQueue.isEmpty() || !notifications.isEmpty();
    }

    /** Sets an observer that receives each polled datagram just before the packet handler does. */
    public void pollObserver(final Consumer<byte[]> observer)
    {
        pollObserver = observer;
    }

    /** Sets an observer that receives each datagram that this transport passes to the network. */
    public void sendObserver(final Consumer<byte[]> observer)
    {
        sendObserver = observer;
    }

    /** Returns the number of address handles in use. */
    public int retainedCount()
    {
        return handles.count();
    }

    @Override
    public boolean hasMulticast()
    {
        return maxMulticastLength >= 0;
    }

    boolean receivesMulticast(final int length)
    {
        return length <= maxMulticastLength;
    }

    @Override
    public int maxDatagramLength()
    {
        return maxDatagramLength;
    }

    @Override
    public int receiveBufferLength()
    {
        return (int)Math.min(Integer.MAX_VALUE, (long)receiveCapacity * maxDatagramLength);
    }

    @Override
    public int resolve(final String rawAddress)
    {
        final int resolved = network.addresses().resolve(rawAddress);
        if (resolved == SimulatedAddresses.NONE)
        {
            return NULL_ADDRESS;
        }

        final int handle = handles.handleOf(resolved);
        handles.retain(handle);
        return handle;
    }

    @Override
    public void retain(final int handle)
    {
        requireValid(handle);
        handles.retain(handle);
    }

    @Override
    public void release(final int handle)
    {
        unwatch(handle);
        final int address = handles.addressOf(handle);
        if (remoteByPort.remove(address) != SimulatedAddresses.NONE)
        {
            receiveQueue.removeIf(datagram -> datagram.to() == address);
        }
        handles.free(handle);
    }

    @Override
    public boolean isWatchable()
    {
        return true;
    }

    @Override
    public void watch(final int handle)
    {
        requireValid(handle);
        watched.add(handles.addressOf(handle));
    }

    @Override
    public void unwatch(final int handle)
    {
        requireValid(handle);
        watched.remove(handles.addressOf(handle));
    }

    @Override
    public void checkPort(final int handle)
    {
        requireValid(handle);
        final int address = handles.addressOf(handle);
        network.checkPort(addressIndex, remoteOf(address), () -> onRefused(address));
    }

    /** The handle of a flow stands for its local port. */
    @Override
    public int openFlow(final int handle)
    {
        requireValid(handle);
        int port;
        do
        {
            port = network.openPort(addressIndex, FIRST_EPHEMERAL_PORT + flowCount++ % EPHEMERAL_PORT_COUNT);
        }
        while (remoteByPort.containsKey(port));

        remoteByPort.put(port, handles.addressOf(handle));
        final int flow = handles.handleOf(port);
        handles.retain(flow);
        return flow;
    }

    private int remoteOf(final int address)
    {
        return remoteByPort.getOrDefault(address, address);
    }

    void onRefused(final int address)
    {
        enqueue(new Notification(address, true));
    }

    /** Sends the end of the watch connection, if this transport has one to an address whose process has ended. */
    void onExit(final int address)
    {
        if (watched.contains(address))
        {
            network.signal(address, addressIndex, () -> enqueue(new Notification(address, false)));
        }
    }

    private void enqueue(final Notification notification)
    {
        if (!isClosed)
        {
            notifications.add(notification);
            arrivalHandler.run();
        }
    }

    private void dispatch(final Notification notification, final PacketHandler handler)
    {
        final int handle = handles.find(notification.address);
        if (handle != NULL_ADDRESS && notification.isRefusal)
        {
            handler.onUnreachable(handle);
        }
        else if (watched.contains(notification.address))
        {
            handler.onClosed(handle);
        }
    }

    @Override
    public String describe(final int handle)
    {
        requireValid(handle);
        return network.addresses().name(remoteOf(handles.addressOf(handle)));
    }

    @Override
    public int poll(final PacketHandler handler, final int limit)
    {
        int count = notifications.size();
        while (!notifications.isEmpty())
        {
            dispatch(notifications.remove(), handler);
        }
        while (count < limit && handler.acceptsMore() && !receiveQueue.isEmpty())
        {
            final Datagram datagram = receiveQueue.poll();
            final boolean isForFlow = remoteByPort.containsKey(datagram.to());
            final int handle = handles.handleOf(isForFlow ? datagram.to() : datagram.from());
            final byte[] packet = datagram.packet();
            network.receiveBuffer.putBytes(0, packet);
            if (pollObserver != null)
            {
                pollObserver.accept(packet);
            }
            count++;
            handler.onPacket(handle, network.receiveBuffer, 0, packet.length);
            if (handles.isValid(handle) && handles.addressOf(handle) == datagram.from() && !handles.isRetained(handle))
            {
                handles.free(handle);
            }
        }

        return count;
    }

    @Override
    public int send(final int handle, final DirectBuffer packet, final int offset, final int length)
    {
        if (handle != MULTICAST)
        {
            requireValid(handle);
        }
        if (length < 1 || length > PacketFlyweight.MAX_PACKET_LENGTH)
        {
            throw new IllegalArgumentException(
                "Cannot send a datagram of " + length + " bytes: the length must be from 1 to " +
                PacketFlyweight.MAX_PACKET_LENGTH + ".");
        }
        if (isClosed || handle == MULTICAST && !hasMulticast())
        {
            return FAILED;
        }
        if (isBackPressured)
        {
            return BACK_PRESSURED;
        }

        final byte[] copy = new byte[length];
        packet.getBytes(offset, copy);
        sendObserver.accept(copy);
        if (handle == MULTICAST)
        {
            network.transmitMulticast(addressIndex, copy);
        }
        else if (remoteByPort.containsKey(handles.addressOf(handle)))
        {
            network.transmit(handles.addressOf(handle), remoteOf(handles.addressOf(handle)), copy);
        }
        else
        {
            network.transmit(addressIndex, handles.addressOf(handle), copy);
        }
        return length;
    }

    /** Ends the process. Its host notifies the watchers, and refuses what is then sent to the port. */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            vanish();
            network.onExit(addressIndex);
        }
    }

    /** Closes this transport without any sign to other nodes, as if its host had lost power. */
    public void vanish()
    {
        if (!isClosed)
        {
            isClosed = true;
            receiveQueue.clear();
            notifications.clear();
            network.unbind(this, addressIndex);
        }
    }

    /** Returns true if this transport has been closed and is no longer bound to its address. */
    public boolean isClosed()
    {
        return isClosed;
    }

    boolean enqueue(final Datagram datagram)
    {
        if (datagram.to() != addressIndex && remoteByPort.get(datagram.to()) != datagram.from())
        {
            return true; // The flow has been closed, or is connected to another address.
        }
        if (receiveQueue.size() >= receiveCapacity)
        {
            return false;
        }

        receiveQueue.add(datagram);
        arrivalHandler.run();
        return true;
    }

    private void requireValid(final int handle)
    {
        if (!handles.isValid(handle))
        {
            throw new IllegalStateException(
                "Address handle " + handle + " is invalid: it was released or never retained.");
        }
    }
}
