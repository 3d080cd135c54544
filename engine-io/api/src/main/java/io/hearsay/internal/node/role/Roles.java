package io.hearsay.internal.node.role;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.Change;
import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.HearsayException;
import io.hearsay.NodeClosedException;
import io.hearsay.Role;
import io.hearsay.Table;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.node.message.Names;
import io.hearsay.internal.node.table.ReservedTables;
import io.hearsay.internal.status.RoleTable;
import org.agrona.ErrorHandler;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the candidates of a node on its conductor, which no application code can delay. Any thread may create a
 * candidate. Other threads pass their events to the conductor as commands.
 */
@NullMarked
public final class Roles implements Component
{
    private static final int TICKS_PER_TIMEOUT = 40;

    private final Hearsay node;
    private final ReservedTables tables;
    private final Host host;
    private final NodeClient client;
    private final Registrations registrations;
    private final ErrorHandler failures;
    private final ClusterView view;
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();

    @GuardedBy("this")
    private @Nullable Table<String> table;
    @GuardedBy("this")
    private int createdCount;
    @GuardedBy("this")
    private long processId;
    @GuardedBy("this")
    private boolean isClosed;

    /** The elections of all roles in the cluster, so that a new candidate need not read the table. */
    private final Map<String, Election> elections = new HashMap<>();
    private final Map<String, List<Candidate>> candidates = new LinkedHashMap<>();
    private final Set<String> changedRoles = new LinkedHashSet<>();
    private boolean hasAllEntries;
    private long tickDueNs;

    /**
     * Creates the component, which costs nothing until the first candidate is created.
     *
     * @param failures receives the reasons for which heartbeats are rejected.
     */
    public <N extends Hearsay & ReservedTables> Roles(
        final N node,
        final Host host,
        final NodeClient client,
        final Registrations registrations,
        final ErrorHandler failures)
    {
        this.node = node;
        this.host = host;
        this.client = client;
        this.registrations = registrations;
        this.failures = failures;
        tables = node;
        view = new ClusterView(node, host, client);
        tickDueNs = host.nanoTime();
    }

    /** Implements {@link Hearsay#role}. */
    public Role create(final String name)
    {
        Names.requireName("The name of a role", name);
        if (client.isStarted())
        {
            client.connection().requireTableWrites();
        }

        synchronized (this)
        {
            if (isClosed || node.state() == Hearsay.State.CLOSED)
            {
                throw new NodeClosedException("Cannot stand for role \"" + name + "\", because the node is closed.");
            }

            final Table<String> entries = table();
            final String id = HexFormat.of().toHexDigits(processId) + HexFormat.of().toHexDigits(createdCount++);
            final Candidate candidate = new Candidate(
                name, id, entries, view, new RoleListeners(registrations, name),
                () -> submit(() -> changedRoles.add(name)));
            submit(() ->
            {
                candidates.computeIfAbsent(name, key -> new ArrayList<>()).add(candidate);
                changedRoles.add(name);
            });
            return candidate;
        }
    }

    private synchronized Table<String> table()
    {
        if (table == null)
        {
            processId = host.random();
            table = tables.reservedTable(RoleTable.NAME, Codec.text());
            table.watch(this::onChange, Hearsay.directExecutor()).ready().thenRun(() -> submit(() ->
            {
                hasAllEntries = true;
                changedRoles.addAll(candidates.keySet());
            }));
            node.onMember((event, member) -> submit(() -> changedRoles.addAll(candidates.keySet())));
        }
        return table;
    }

    private void submit(final Runnable command)
    {
        commands.add(command);
        client.wakePoller();
    }

    /** A heartbeat repeats its value, and can wait for the next tick. */
    private void onChange(final Change<String> change)
    {
        final RoleTable.Key key =
            Objects.equals(change.oldValue(), change.newValue()) ? null : RoleTable.Key.parse(change.key());
        if (key != null)
        {
            submit(() ->
            {
                election(key.role()).onChange(key, change.newValue());
                changedRoles.add(key.role());
            });
        }
    }

    private Election election(final String role)
    {
        return elections.computeIfAbsent(role, key -> new Election(role, table(), view));
    }

    @Override
    public int doWork(final long nowNs)
    {
        final int work = runCommands();
        if (!candidates.isEmpty() && nowNs - tickDueNs >= 0)
        {
            tickDueNs = nowNs + view.timeoutNs() / TICKS_PER_TIMEOUT;
            changedRoles.addAll(candidates.keySet());
        }
        if (!changedRoles.isEmpty())
        {
            final String previous = DirectCall.swap("the election of a role"); // No write waits for capacity.
            try
            {
                stepChangedRoles(nowNs);
            }
            finally
            {
                changedRoles.clear();
                DirectCall.swap(previous);
            }
        }
        return work;
    }

    private int runCommands()
    {
        int count = 0;
        for (Runnable command = commands.poll(); command != null; command = commands.poll())
        {
            command.run();
            count++;
        }
        return count;
    }

    private void stepChangedRoles(final long nowNs)
    {
        if (!candidates.isEmpty() && hasAllEntries)
        {
            view.update(nowNs);
        }
        for (final String role : changedRoles)
        {
            final Election election = election(role);
            final List<Candidate> local = candidates.get(role);
            if (local != null && hasAllEntries)
            {
                election.update(nowNs);
                local.removeIf(candidate -> !step(candidate, election, nowNs));
            }
            else if (local != null)
            {
                local.removeIf(Candidate::notifyIfClosed);
            }

            if (local != null && local.isEmpty())
            {
                candidates.remove(role);
            }
            if (election.isEmpty())
            {
                elections.remove(role);
            }
        }
        if (candidates.isEmpty())
        {
            view.onUnused();
        }
    }

    private boolean step(final Candidate candidate, final Election election, final long nowNs)
    {
        try
        {
            return candidate.step(election, nowNs);
        }
        catch (final HearsayException ex)
        {
            failures.onError(ex);
            return true;
        }
    }

    @Override
    public long idleNs(final long nowNs)
    {
        return candidates.isEmpty() ? Long.MAX_VALUE : tickDueNs - nowNs;
    }

    @Override
    public void onPhase(final Phase phase)
    {
        synchronized (this)
        {
            isClosed = true;
        }
        runCommands();
        candidates.values().forEach(local -> local.forEach(candidate ->
        {
            candidate.close();
            candidate.notifyIfClosed();
        }));
        if (phase != Phase.DRAINING)
        {
            candidates.clear(); // The node accepts no more writes. Its engine withdraws the remaining offers.
        }
    }

    @Override
    public boolean drain(final Phase phase)
    {
        return candidates.isEmpty() || !client.connection().isConnected();
    }
}
