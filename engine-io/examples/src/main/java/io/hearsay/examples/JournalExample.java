package io.hearsay.examples;

import java.nio.file.Path;

import io.hearsay.ClientContext;
import io.hearsay.GossipClient;
import io.hearsay.GossipEngine;
import io.hearsay.History;

/**
 * The example of JOURNAL.md; {@link ExamplesTest} compares and runs it.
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
                .journal(journal)); // a directory of its own, on a disk
            GossipClient client = engine.newClient(new ClientContext()
                .history(History.inJournal()).deliverOwn(true))) // or inJournalSince(ms), inJournalFrom(position)
        {
            final int result = client.poll(
                (payload, offset, length, header) ->
                    System.out.println(payload.getStringWithoutLengthUtf8(offset, length)),
                64); // first what the journal holds, then what arrives
            return result;
        }
        // end
    }
}
