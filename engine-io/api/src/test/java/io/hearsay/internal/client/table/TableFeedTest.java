package io.hearsay.internal.client.table;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.table.TableWatcher;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a client does not keep the watchers of table views that the application has dropped. */
@Tag("ci")
class TableFeedTest
{
    @Test
    void shouldReleaseTheWatcherOfAnUnreachableOwner(@TempDir final Path parent)
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("a")));
            GossipClient client = engine.newClient())
        {
            final TableFeed feed = ((ClientTable)client.table("t")).feed();
            final Reference<TableWatcher> watcher = abandonWatcher(feed);

            Await.until(() ->
            {
                System.gc();
                feed.read(1);
                return watcher.refersTo(null);
            }, "the watcher to be collected");
        }
    }

    private static Reference<TableWatcher> abandonWatcher(final TableFeed feed)
    {
        final TableWatcher watcher = new TableWatcher(new byte[]{'t'}, () -> {});
        feed.watchKeys(watcher, List.of(new byte[]{'k'}));
        feed.unwatchAfter(new Object(), watcher);
        return new WeakReference<>(watcher);
    }
}
