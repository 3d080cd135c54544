package io.hearsay.internal.launch;

import java.io.IOException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.engine.ManualHost;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.discovery.AddressSource;
import org.agrona.ErrorHandler;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SourcePollerTest implements AddressSource
{
    private final ManualHost host = new ManualHost(null);
    private final List<Throwable> errors = new ArrayList<>();
    private final AtomicInteger failureCount = new AtomicInteger();
    private final Conditions conditions = new Conditions(errors::add, host::nanoTime, host::time);
    private final SourcePoller poller =
        new SourcePoller(this, 0, () -> {}, failureCount::incrementAndGet, conditions, host);

    @Test
    void shouldReportStalledLookupOnceAndKeepItsResult()
    {
        poller.lookUp();

        assertEquals(1, errors.size(), errors::toString);
        assertInstanceOf(Warning.class, errors.get(0));
        assertTrue(errors.get(0).getMessage().contains(stallRemedy()), errors::toString);
        assertEquals(1, failureCount.get());
        assertEquals(List.of(), conditions.rows());
        assertEquals(List.of("127.0.0.1:7400"), poller.result().addresses());
    }

    @Test
    void shouldReportFailedLookupWithoutStackTrace()
    {
        final AddressSource failing = new SourcePollerTest()
        {
            @Override
            public SeedList lookUp(final ErrorHandler errorHandler)
            {
                errorHandler.onError(new IOException("The name was not found.", new UnknownHostException()));
                return SeedList.of();
            }
        };
        new SourcePoller(failing, 0, () -> {}, () -> {}, conditions, host).lookUp();

        final Warning warning = assertInstanceOf(Warning.class, errors.get(0));
        assertEquals("The name was not found.", warning.getMessage());
        assertEquals(0, warning.getStackTrace().length);
        assertNull(warning.getCause());
    }

    @Test
    void shouldKeepEachFailureAsConditionUntilLookupEndsWithoutIt()
    {
        final List<String> missing = new ArrayList<>(List.of("a", "b"));
        final AddressSource failing = errorHandler ->
        {
            missing.forEach(name -> errorHandler.onError(new IOException(name)));
            return SeedList.of();
        };
        final SourcePoller first = new SourcePoller(failing, 0, () -> {}, () -> {}, conditions, host);
        first.lookUp();
        first.lookUp();
        assertEquals(List.of("a", "b"), errors.stream().map(Throwable::getMessage).toList());

        missing.remove("a");
        new SourcePoller(failing, 1, () -> {}, () -> {}, conditions, host).lookUp();
        first.lookUp();
        assertEquals(List.of("b", "b"), conditions.rows().stream().map(Condition::text).toList());

        missing.clear();
        first.lookUp();
        assertEquals(1, conditions.rows().size(), "The condition of the other source must remain.");
    }

    /** Performs a slow lookup, during which the engine's monitor checks the poller three times. */
    @Override
    public SeedList lookUp(final ErrorHandler errorHandler)
    {
        host.advance(SourcePoller.STALL_THRESHOLD_NS - 1);
        poller.reportIfStalled();
        assertEquals(List.of(), errors);

        host.advance(1);
        poller.reportIfStalled();
        poller.reportIfStalled();
        return SeedList.of("127.0.0.1:7400");
    }
}
