package io.hearsay.system.workload;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.check.Subscriber;

/** The workload of an attached node, which also serves an endpoint with its own name. */
final class TypedWorkload extends ClientWorkload
{
    private Hearsay hearsay;
    private Table<String> table;

    TypedWorkload(final String name, final Recorder recorder)
    {
        super(name, recorder);
    }

    @Override
    void attach(final Path directory)
    {
        hearsay = Hearsay.builder().attach(directory).errorHandler(this::onError).build();
        table = hearsay.table(TABLE);
        hearsay.topic(Subscriber.EVENTS).subscribe(
            message -> recorder.onMessage(message.value()),
            SubscriptionOptions.defaults().gapHandler(gap -> recorder.add(ClientHistory.Kind.GAP, gap.cause().name())));
        hearsay.endpoint(name).serveSync(Message::value);
        hearsay.start();
    }

    @Override
    boolean isAvailable()
    {
        return hearsay.state() == Hearsay.State.RUNNING;
    }

    @Override
    String get(final String key)
    {
        return Reads.withoutWaiting(() -> table.get(key), null);
    }

    @Override
    CompletableFuture<?> putEphemeral(final String key)
    {
        return table.putEphemeral(key, key);
    }

    @Override
    CompletableFuture<?> publish(final String text)
    {
        return hearsay.topic(FEED).publish(text);
    }

    @Override
    void detach()
    {
        hearsay.close();
    }
}
