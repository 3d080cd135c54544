package io.hearsay.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.Conditions;
import org.junit.jupiter.api.Test;

class ErrorReporterTest
{
    private final List<Throwable> reported = new ArrayList<>();
    private final ErrorReporter reporter = new ErrorReporter(
        new Conditions(reported::add, () -> 0, () -> 0), new LocalAddress(AddressLiteral.parse("127.0.0.1:7400", 1)));

    @Test
    void shouldRateLimitRepeatedError()
    {
        for (int i = 0; i < 1_000; i++)
        {
            reporter.onError(new IOException("no route"));
        }

        assertEquals(1, reported.size());
    }

    @Test
    void shouldIncludeAddressesAndRemedy()
    {
        reporter.onSendFailed(new IOException("Invalid argument"), AddressLiteral.parse("10.0.0.5:7400", 1));
        reporter.onSendFailed(new IOException("Invalid argument"), AddressLiteral.parse("10.0.0.6:7400", 1));
        reporter.onSendFailed(new IOException("Operation not permitted"), AddressLiteral.parse("127.0.0.1:7401", 1));
        reporter.onError(new IOException("Too many open files"));

        assertEquals(
            List.of(
                "Cannot send to 10.0.0.5:7400 from 127.0.0.1:7400: a loopback address cannot reach other hosts. " +
                    "Bind to a network address or to 0.0.0.0.",
                "Cannot send to 10.0.0.6:7400 from 127.0.0.1:7400: a loopback address cannot reach other hosts. " +
                    "Bind to a network address or to 0.0.0.0.",
                "Cannot send to 127.0.0.1:7401 from 127.0.0.1:7400: a local firewall blocked the packet. " +
                    "Allow outbound traffic to that address.",
                "Socket at 127.0.0.1:7400 failed (java.io.IOException). Too many open files"),
            reported.stream().map(Throwable::getMessage).toList());
    }
}
