package io.hearsay.examples;

import java.nio.file.Path;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;

/**
 * Enables the journal and replays the messages stored in it. Shown in JOURNAL.md.
 */
final class JournalExample
{
    private JournalExample()
    {
    }

    static int run(final String secret, final Path journal)
    {
        // begin
        try (GossipEngine engine = GossipEngine.launch(new GossipEngine.Context()
                .bind("127.0.0.1:0").nodeName("pricing-3").passphrase(secret)
                .journal(journal)); // Use a dedicated directory on persistent storage.
            GossipClient client = engine.newClient(new ClientContext()
                .history(History.inJournal()))) // See also inJournalSince and inJournalFrom.
        {
            final int result = client.poll(
                (payload, offset, length, header) ->
                    System.out.println(payload.getStringWithoutLengthUtf8(offset, length)),
                64); // Delivers the stored messages first, then new messages.
            return result;
        }
        // end
    }
}
