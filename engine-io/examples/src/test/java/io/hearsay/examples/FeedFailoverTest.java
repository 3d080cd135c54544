package io.hearsay.examples;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

class FeedFailoverTest
{
    @Test
    @Tag("ci")
    @Timeout(180)
    void shouldReceivePricesFromTheStandbyAfterThePrimaryIsKilled() throws IOException, InterruptedException
    {
        final List<String> output = new ArrayList<>();

        FeedFailover.run(output::add);

        assertLinesMatch(
            List.of(
                "primary has 5 instruments, and publishes",
                "Received (EUR|GBP)USD at 1\\.\\d{4} from primary, in term \\d+",
                "standby has 5 instruments, and stands by",
                "Killing the primary",
                "Received (EUR|GBP)USD at 1\\.\\d{4} from standby, in term \\d+",
                "The failover took \\d+ ms"),
            output);
    }
}
