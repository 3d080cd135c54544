package io.hearsay.system.workload;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.system.check.ClientTraces;

/** Records the effects of all {@link ClientWorkload}s on one node. */
public final class ClientObserver
{
    private final Hearsay hearsay;
    private final Table<String> table;
    private final BiConsumer<ClientTraces.Kind, String> recorder;
    private boolean isSynced;

    /** Observes a node that has not started yet. */
    public ClientObserver(final Hearsay hearsay, final BiConsumer<ClientTraces.Kind, String> recorder)
    {
        this.hearsay = hearsay;
        this.recorder = recorder;
        table = hearsay.table(ClientWorkload.TABLE);
        // The node's other subscriptions record the same gaps.
        hearsay.topic(ClientWorkload.FEED).subscribe(
            message -> recorder.accept(ClientTraces.Kind.MESSAGE, message.value()),
            SubscriptionOptions.defaults().gapHandler(gap -> {}));
        hearsay.onState(this::onState);
    }

    /** Writes the entry that the clients read, which is never removed. */
    public CompletableFuture<Receipt> putConstant()
    {
        return table.put(ClientWorkload.CONSTANT_KEY, "value");
    }

    /** Records the ephemeral entries and endpoints of the clients with the given names. */
    public void recordOwnership(final List<String> names)
    {
        Stream.concat(names.stream(), Stream.of(ClientTraces.SHARED_KEY))
            .filter(key -> Reads.withoutWaiting(() -> table.get(key), null) != null)
            .forEach(key -> recorder.accept(ClientTraces.Kind.ENTRY, key));
        names.stream().filter(name -> !hearsay.endpoint(name).servers().isEmpty())
            .forEach(name -> recorder.accept(ClientTraces.Kind.ENDPOINT, name));
    }

    private void onState(final Hearsay.State state)
    {
        if (!isSynced && (state == Hearsay.State.RUNNING || state == Hearsay.State.DEGRADED))
        {
            isSynced = true;
            if (Reads.withoutWaiting(() -> table.get(ClientWorkload.CONSTANT_KEY), null) == null)
            {
                recorder.accept(ClientTraces.Kind.SYNCED_WITHOUT_KEY, ClientWorkload.CONSTANT_KEY);
            }
        }
    }
}
