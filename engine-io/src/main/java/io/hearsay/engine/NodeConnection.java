package io.hearsay.engine;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.Hearsay;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.engine.EngineTask;
import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.node.EngineAccess;
import io.hearsay.internal.node.EngineConnection;
import io.hearsay.internal.shm.ReadStamp;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/** Connects the implementation of {@link Hearsay} to a client, and to an engine if the node owns one. */
final class NodeConnection implements EngineConnection
{
    /** The rest of the timeout, 2.5 s by default, is enough for a client to read a quarter of the log. */
    private static final double EVICTION_WARNING_FRACTION = 0.75;

    private final GossipClient client;
    private final GossipEngine engine;
    private final AtomicLong tableGeneration;

    private static final class Access extends EngineAccess
    {
        static void install()
        {
            register(new Access());
        }

        @Override
        protected Options conclude(final GossipEngine.Context context)
        {
            if (context.inputs().isExternalAgent)
            {
                throw new IllegalArgumentException("A Hearsay node does not support externalAgent(true). Run the " +
                    "engine with GossipEngine.launch, and use HearsayBuilder.attach to connect the node to it.");
            }

            final EngineInputs inputs = context.conclude().inputs();
            return new Options(inputs.settings, inputs.errorHandler, inputs.algorithm, inputs.hasWarmUp);
        }

        @Override
        protected EngineConnection launch(
            final GossipEngine.Context context, final ClientContext options, final ErrorHandler errors)
        {
            final EngineInputs inputs = context.inputs();
            final GossipClient[] attached = new GossipClient[1];
            final AtomicLong[] generation = new AtomicLong[1];
            options.connectTimeoutNs(0).followsEngineRestarts = false;
            inputs.errorQueue = errors;
            try
            {
                final GossipEngine launched = new EngineLauncher(context, resources ->
                {
                    final Connector connector = new Connector(resources.directory().path(), options, inputs.host);
                    attached[0] = new GossipClient(connector);
                    generation[0] = resources.table().generation();
                }).launch();
                return new NodeConnection(attached[0], launched, generation[0]);
            }
            catch (final RuntimeException | Error ex)
            {
                CloseHelper.quietClose(attached[0]);
                throw ex;
            }
            finally
            {
                inputs.errorQueue = null;
            }
        }

        @Override
        protected EngineConnection attach(final Path directory, final ClientContext options, final Host host)
        {
            return new NodeConnection(new GossipClient(new Connector(directory, options, host)), null, null);
        }
    }

    private NodeConnection(final GossipClient client, final GossipEngine engine, final AtomicLong tableGeneration)
    {
        this.client = client;
        this.engine = engine;
        this.tableGeneration = tableGeneration;
    }

    static void install()
    {
        Access.install();
    }

    @Override
    public GossipClient client()
    {
        return client;
    }

    @Override
    public GossipEngine engine()
    {
        return engine;
    }

    @Override
    public SharedTable table(final String name)
    {
        return client.reservedTable(name);
    }

    @Override
    public AtomicLong tableGeneration()
    {
        return tableGeneration;
    }

    @Override
    public ReadStamp lastRead(final SharedTable table)
    {
        return table.lastRead();
    }

    @Override
    public int outcome(final long position)
    {
        return client.outcome(position);
    }

    @Override
    public void keepAlive()
    {
        client.attachment.doWork();
    }

    @Override
    public Signal signal()
    {
        return client.attachment.signal();
    }

    @Override
    public EventSource events(final int events)
    {
        return client.attachment.newWait(events).source();
    }

    @Override
    public Wait spaceWait()
    {
        return client.spaceWait;
    }

    @Override
    public long idleNs()
    {
        return Math.min(client.requests.idleNs(), client.attachment.idleNs());
    }

    @Override
    public boolean isDrained()
    {
        return client.attachment.polled().isDrained();
    }

    @Override
    public boolean hasPendingRequests()
    {
        return client.requests.hasPending();
    }

    @Override
    public void failPendingRequests()
    {
        client.requests.onDisconnected(client.requests.lastId());
    }

    @Override
    public void readAheadLength(final int length)
    {
        client.attachment.current().readAheadLength(length);
    }

    @Override
    public boolean isAttached(final long clientId)
    {
        return client.attachment.current().view.isAttached(clientId);
    }

    @Override
    public boolean isAboutToBeEvicted()
    {
        final ClientConnection connection = client.attachment.current();
        return connection.view.stalledFraction(connection.id()) >= EVICTION_WARNING_FRACTION;
    }

    @Override
    public CloseReason evictionReason()
    {
        final ClientConnection connection = client.attachment.current();
        return connection.isEvicted() ? CloseReason.of(connection.reason()) : null;
    }

    @Override
    public long counter(final CounterDescriptor descriptor)
    {
        return engine == null ? client.attachment.current().view.counter(descriptor) : engine.counters.get(descriptor);
    }

    @Override
    public void setCounter(final CounterDescriptor descriptor, final long value)
    {
        if (engine != null)
        {
            engine.counters.set(descriptor, value);
        }
    }

    @Override
    public boolean isEngineCloseRequested()
    {
        return engine != null && engine.isCloseRequested();
    }

    @Override
    public void requestEngineClose()
    {
        engine.requestClose();
    }

    @Override
    public void runOnEngineThread(final EngineTask task)
    {
        client.attachment.pollingEngine = engine.agent;
        engine.agent.run(task);
    }

    @Override
    public boolean isEngineThread()
    {
        return client.attachment.pollingEngine != null && engine.agent.isCurrentThread();
    }

    @Override
    public void wakeConductor()
    {
        signal().signal();
        if (client.attachment.pollingEngine != null && !engine.agent.isCurrentThread())
        {
            engine.agent.wakeups().wakeEngine();
        }
    }
}
