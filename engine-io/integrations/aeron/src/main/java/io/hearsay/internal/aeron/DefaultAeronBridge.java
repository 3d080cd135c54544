package io.hearsay.internal.aeron;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.aeron.AeronBridge;
import io.hearsay.aeron.AeronBridgeCounter;
import io.hearsay.engine.GossipClient;
import org.agrona.ErrorHandler;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.SystemNanoClock;

/** Runs the bridge's duty cycle. If the bridge is closed during a cycle, the agent thread releases its resources. */
public final class DefaultAeronBridge implements AeronBridge
{
    private static final int IDLE = 0;
    private static final int WORKING = 1;
    private static final int CLOSING = 2;
    private static final int CLOSED = 3;

    private final AtomicInteger state = new AtomicInteger(IDLE);
    private final BridgeCounters counters = new BridgeCounters();
    private final ErrorHandler errorHandler;
    private final GossipClient gossip;
    private final DriverLink driver;
    private final InboundStream[] inputs;
    private final Republisher republisher;
    private final Registrations registrations = new Registrations();
    private final List<Drops> drops = new ArrayList<>();
    private final boolean isManualKeepAlive;
    private final int limit;
    private final long intervalNs;
    private long checkDeadlineNs = SystemNanoClock.INSTANCE.nanoTime();
    private boolean isGossipClosed;

    public DefaultAeronBridge(final BridgeOptions options)
    {
        errorHandler = errors(options);
        isManualKeepAlive = options.client().manualKeepAlive();
        limit = options.limit();
        intervalNs = options.retryIntervalNs();
        driver = new DriverLink(options.aeronContexts(), errors(options), counters, intervalNs);
        gossip = GossipClient.attach(options.engineDirectory(), options.client());
        final Int2ObjectHashMap<OutboundStream> outputs = new Int2ObjectHashMap<>();
        final Map<StreamAddress, OutboundStream> streams = new LinkedHashMap<>();
        for (final StreamMapping out : options.streams().outputs())
        {
            outputs.put(out.topic(), streams.computeIfAbsent(
                out.address(), (address) -> new OutboundStream(address, counters, errors(options), intervalNs)));
        }
        for (final OutboundStream stream : streams.values())
        {
            registrations.add(stream.registration);
            drops.add(stream.notConnected);
            drops.add(stream.tooLong);
        }
        inputs = new InboundStream[options.streams().inputs().size()];
        for (int i = 0; i < inputs.length; i++)
        {
            final StreamMapping in = options.streams().inputs().get(i);
            inputs[i] = new InboundStream(in.address(), in.topic(), gossip, counters, errors(options), intervalNs);
            registrations.add(inputs[i].registration);
            drops.add(inputs[i].tooLong);
        }
        republisher = new Republisher(
            outputs, gossip, options.streams().awaitsSubscribers(), options.streams().origins(), counters);
    }

    private ErrorHandler errors(final BridgeOptions options)
    {
        return new BridgeErrors(options.errorHandler(), counters);
    }

    @Override
    public int doWork()
    {
        if (!state.compareAndSet(IDLE, WORKING))
        {
            return 0;
        }

        try
        {
            return work(SystemNanoClock.INSTANCE.nanoTime());
        }
        finally
        {
            if (!state.compareAndSet(WORKING, IDLE))
            {
                free();
            }
        }
    }

    private int work(final long nowNs)
    {
        int workCount = isManualKeepAlive ? gossip.keepAlive() : 0;
        workCount += driver.doWork(nowNs);
        workCount += registrations.step(driver.aeron(), nowNs);
        if (checkDeadlineNs - nowNs <= 0)
        {
            checkDeadlineNs = nowNs + intervalNs;
            checkGossip();
        }

        for (int i = 0; i < inputs.length && !isGossipClosed; i++)
        {
            workCount += inputs[i].poll(limit);
        }

        workCount += republisher.poll(limit);
        for (int i = 0; i < drops.size(); i++)
        {
            drops.get(i).reportIfDue(nowNs);
        }

        return workCount;
    }

    private void checkGossip()
    {
        if (!isGossipClosed && gossip.isClosed())
        {
            isGossipClosed = true;
            errorHandler.onError(new IllegalStateException("The Aeron bridge lost its engine connection (" +
                gossip.closeReason().explanation() + "). Close the bridge and connect again."));
        }
    }

    @Override
    public String roleName()
    {
        return "hearsay-aeron-bridge";
    }

    @Override
    public long counter(final AeronBridgeCounter counter)
    {
        return counters.get(Objects.requireNonNull(counter, "counter"));
    }

    @Override
    public Map<AeronBridgeCounter, Long> counters()
    {
        return counters.snapshot();
    }

    @Override
    public boolean isConnected()
    {
        return registrations.isConnected();
    }

    @Override
    public void onClose()
    {
        close();
    }

    @Override
    public void close()
    {
        while (state.get() < CLOSING)
        {
            if (state.compareAndSet(IDLE, CLOSED))
            {
                free();
            }
            else
            {
                state.compareAndSet(WORKING, CLOSING);
            }
        }
    }

    private void free()
    {
        state.set(CLOSED);
        registrations.onClosed();
        driver.close();
        gossip.close();
        drops.forEach(Drops::report);
    }
}
