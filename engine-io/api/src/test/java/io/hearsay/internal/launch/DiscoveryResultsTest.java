package io.hearsay.internal.launch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.discovery.AddressSource;
import io.hearsay.internal.discovery.Discoveries;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import org.agrona.ErrorHandler;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** Tests the seed lists and member entries that discovery passes to the engine, in virtual time. */
class DiscoveryResultsTest
{
    private static final String SELF = "127.0.0.1:7400";
    private static final String A = "10.0.0.6:7400";
    private static final String B = "10.0.0.7:7400";

    private final List<IntSupplier> services = new ArrayList<>();
    private final List<List<String>> seedLists = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final Source source = new Source();
    private AddressSource advertised = Discoveries.parseAdvertised("");
    private String routedAddress = SELF;
    private long nowNs;
    private int failureCount;
    private MemberEntry entry;
    private LocalMember member;
    private DiscoveryRefresh refresh;

    @Test
    void shouldPassEmptyListIfNoSeedsAreConfigured()
    {
        start();
        assertEquals(List.of(List.of()), seedLists);
        assertEquals(List.of(), services);
    }

    @Test
    void shouldWithholdEmptyListUntilRetrySucceeds()
    {
        start(source);
        advance(SourcePoller.RETRY_INTERVAL_NS);
        assertEquals(List.of(), seedLists);
        assertEquals(2, errors.size());
        assertEquals(2, failureCount);

        source.addresses = List.of();
        advance(SourcePoller.RETRY_INTERVAL_NS);
        assertEquals(List.of(List.of()), seedLists);
        assertEquals(List.of(), services);
    }

    @Test
    void shouldWithholdIncompleteListThatContainsOnlyThisNode()
    {
        start(errorHandler ->
        {
            errorHandler.onError(new IOException("one name is unresolved"));
            return new String[]{SELF};
        });
        assertEquals(List.of(), seedLists);
        assertEquals(1, errors.size());
        assertEquals(1, failureCount);
    }

    @Test
    void shouldMergeSourcesAndKeepAddressesOfFailingSource()
    {
        source.addresses = List.of(A, B);
        start(errorHandler -> new String[]{B}, source);
        source.addresses = null;
        seedLists.clear();

        assertThrows(IllegalStateException.class, refresh::refreshNow);
        assertEquals(List.of(List.of(B, A)), seedLists);
    }

    @Test
    void shouldPassPartialResultOfUnfinishedLookup()
    {
        source.partial = List.of(A);
        start(source);
        assertEquals(List.of(List.of(A)), seedLists);
    }

    @Test
    void shouldRepeatUnchangedResultOnlyPeriodicallyOrOnRequest()
    {
        source.addresses = List.of(A);
        source.intervalNs = 1;
        start(source);
        advance(DiscoveryRefresh.REPEAT_INTERVAL_NS - 1);
        assertEquals(1, seedLists.size());
        advance(1);
        refresh.refreshNow();
        source.addresses = List.of(B);
        advance(1);
        assertEquals(List.of(List.of(A), List.of(A), List.of(A), List.of(B)), seedLists);

        refresh.close();
        advance(1);
        assertEquals(List.of(), services);
    }

    @Test
    void shouldExcludeAdvertisedAddressInAnyNotation()
    {
        advertised = Discoveries.parseAdvertised("[fd00:0::7]:7400");
        start(errorHandler -> new String[]{"[fd00:0:0::7]:7400", "[fd00::7]:7401", "garbage"});
        assertEquals(List.of(List.of("[fd00::7]:7401", "garbage")), seedLists);
        assertEquals("[fd00::7]:7400", entry.get(MemberEntry.ADDRESS));
    }

    @Test
    void shouldAdvertiseNameOnceResolvedAndKeepTags()
    {
        advertised = source;
        start(errorHandler -> new String[]{A, B});
        member.tags(Map.of("zone", "1"));
        assertEquals(SELF, entry.get(MemberEntry.ADDRESS));

        source.addresses = List.of("127.0.1.1:7400", A, B);
        advance(SourcePoller.RETRY_INTERVAL_NS);
        source.addresses = List.of(B, A);
        refresh.refreshNow();
        assertEquals(A, entry.get(MemberEntry.ADDRESS));
        assertEquals(A, entry.get(MemberEntry.NAME));
        assertEquals("zone=1", entry.get(MemberEntry.TAGS));
        assertEquals(List.of(), seedLists.get(seedLists.size() - 1));
    }

    @Test
    void shouldReselectAddressWhenInterfaceOrSeedAppears()
    {
        start(source);
        routedAddress = "192.168.0.5:7400";
        member.recheckAddress();
        assertEquals(routedAddress, entry.get(MemberEntry.ADDRESS));

        routedAddress = "10.0.0.5:7400";
        source.addresses = List.of(A);
        advance(SourcePoller.RETRY_INTERVAL_NS);
        assertEquals(routedAddress, entry.get(MemberEntry.ADDRESS));

        routedAddress = "10.0.0.6:7400";
        assertEquals(routedAddress, member.address(), "JDBC discovery must not register an outdated address");
        assertEquals(routedAddress, entry.get(MemberEntry.ADDRESS));
    }

    private void start(final AddressSource... sources)
    {
        final Host host = new Host()
        {
            @Override
            public long nanoTime()
            {
                return nowNs;
            }

            @Override
            public Thread start(final Service service)
            {
                services.add(service::doWork);
                return null;
            }
        };
        member = new LocalMember(
            new MemberEntry(Map.of()),
            new Host.Endpoint(null, "0.0.0.0:7400", seeds -> routedAddress),
            updated -> entry = updated,
            seeds -> seedLists.add(List.of(seeds)));
        refresh = new DiscoveryRefresh(
            List.of(sources), advertised, member::onDiscovery, () -> failureCount++, errors::add, host);
        refresh.start(new CountDownLatch(1));
    }

    private void advance(final long durationNs)
    {
        nowNs += durationNs;
        services.removeIf(service -> service.getAsInt() == Host.TERMINATED);
    }

    /** An address source that fails if no addresses are set or if it is called outside the test thread. */
    private static final class Source implements AddressSource
    {
        private final Thread testThread = Thread.currentThread();
        private List<String> partial = List.of();
        private List<String> addresses;
        private long intervalNs;

        @Override
        public String[] addresses(final ErrorHandler errorHandler, final Consumer<Collection<String>> partialResults)
        {
            partialResults.accept(partial);
            return addresses(errorHandler);
        }

        @Override
        public String[] addresses(final ErrorHandler errorHandler)
        {
            if (addresses == null || Thread.currentThread() != testThread)
            {
                throw new IllegalStateException("unavailable");
            }
            return addresses.toArray(String[]::new);
        }

        @Override
        public long refreshIntervalNs()
        {
            return intervalNs;
        }
    }
}
