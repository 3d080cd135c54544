package io.hearsay.internal.launch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.SeedList;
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
    private final List<SeedList> seedLists = new ArrayList<>();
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
        assertEquals(List.of(SeedList.of()), seedLists);
        assertEquals(List.of(), services);
    }

    @Test
    void shouldCountSourceAsUnknownUntilItListsAnAddress()
    {
        start(source);
        advance(SourcePoller.RETRY_INTERVAL_NS);
        assertEquals(List.of(new SeedList(List.of(), false, 0, 1, false)), seedLists);
        assertEquals(1, errors.size());
        assertEquals(2, failureCount);

        source.addresses = List.of();
        advance(SourcePoller.RETRY_INTERVAL_NS);
        assertEquals(new SeedList(List.of(), false, 0, 1, true), latest());
        assertEquals(List.of(), services);

        source.addresses = List.of(SELF);
        refresh.refreshNow();
        assertEquals(new SeedList(List.of(), true, 0, 0, true), latest());
    }

    @Test
    void shouldAddUpCountsOfAllSources()
    {
        start(
            errorHandler -> new SeedList(List.of(SELF), false, 2, 0, true),
            errorHandler -> new SeedList(List.of(A), false, 1, 3, false),
            source);
        assertEquals(new SeedList(List.of(A), true, 3, 4, false), latest());
    }

    @Test
    void shouldRetryVacantNames()
    {
        final List<SeedList> results = new ArrayList<>(
            List.of(new SeedList(List.of(SELF), false, 1, 0, true), SeedList.of(SELF, A)));
        start(errorHandler -> results.remove(0));
        assertEquals(new SeedList(List.of(), true, 1, 0, true), latest());
        advance(SourcePoller.RETRY_INTERVAL_NS);
        assertEquals(new SeedList(List.of(A), true, 0, 0, true), latest());
    }

    @Test
    void shouldMergeSourcesAndKeepAddressesOfFailingSource()
    {
        source.addresses = List.of(A, B);
        source.intervalNs = 1;
        start(errorHandler -> SeedList.of(B), source);
        source.addresses = null;
        advance(1);

        assertEquals(new SeedList(List.of(B, A), false, 0, 0, false), latest());
        assertThrows(IllegalStateException.class, refresh::refreshNow);
    }

    @Test
    void shouldPassPartialResultOfUnfinishedLookup()
    {
        source.partial = new SeedList(List.of(A), false, 0, 4, false);
        start(source);
        assertEquals(source.partial, latest());
    }

    @Test
    void shouldListFormerAddressAsAnotherNode()
    {
        start(errorHandler -> SeedList.of(SELF, A));
        routedAddress = B;
        member.recheckAddress();
        assertEquals(SeedList.of(SELF, A), latest());
    }

    @Test
    void shouldRepeatUnchangedResultOnlyPeriodicallyOrOnRequest()
    {
        source.addresses = List.of(A);
        source.intervalNs = 1;
        start(source);
        assertEquals(new SeedList(List.of(), false, 0, 1, false), seedLists.remove(0));
        advance(DiscoveryRefresh.REPEAT_INTERVAL_NS - 1);
        assertEquals(1, seedLists.size());
        advance(1);
        refresh.refreshNow();
        source.addresses = List.of(B);
        advance(1);
        assertEquals(List.of(SeedList.of(A), SeedList.of(A), SeedList.of(A), SeedList.of(B)), seedLists);

        refresh.close();
        advance(1);
        assertEquals(List.of(), services);
    }

    @Test
    void shouldExcludeAdvertisedAddressInAnyNotation()
    {
        advertised = Discoveries.parseAdvertised("[fd00:0::7]:7400");
        start(errorHandler -> SeedList.of("[fd00:0:0::7]:7400", "[fd00::7]:7401", "garbage"));
        assertEquals(new SeedList(List.of("[fd00::7]:7401", "garbage"), true, 0, 0, true), latest());
        assertEquals("[fd00::7]:7400", entry.get(MemberEntry.ADDRESS));
    }

    @Test
    void shouldAdvertiseNameOnceResolvedAndKeepTags()
    {
        advertised = source;
        start(errorHandler -> SeedList.of(A, B));
        member.tags(Map.of("zone", "1"));
        assertEquals(SELF, entry.get(MemberEntry.ADDRESS));

        source.addresses = List.of("127.0.1.1:7400", A, B);
        advance(SourcePoller.RETRY_INTERVAL_NS);
        source.addresses = List.of(B, A);
        refresh.refreshNow();
        assertEquals(A, entry.get(MemberEntry.ADDRESS));
        assertEquals(A, entry.get(MemberEntry.NAME));
        assertEquals("zone=1", entry.get(MemberEntry.TAGS));
        assertEquals(List.of(), latest().addresses());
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
            seedLists::add);
        refresh = new DiscoveryRefresh(
            List.of(sources), advertised, member::onDiscovery, () -> failureCount++,
            new Conditions(errors::add, host::nanoTime, host::time), host);
        refresh.start(new CountDownLatch(1));
    }

    private SeedList latest()
    {
        return seedLists.get(seedLists.size() - 1);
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
        private SeedList partial;
        private List<String> addresses;
        private long intervalNs;

        @Override
        public SeedList lookUp(final ErrorHandler errorHandler, final Consumer<SeedList> partialResults)
        {
            if (partial != null)
            {
                partialResults.accept(partial);
            }
            return lookUp(errorHandler);
        }

        @Override
        public SeedList lookUp(final ErrorHandler errorHandler)
        {
            if (addresses == null || Thread.currentThread() != testThread)
            {
                throw new IllegalStateException("unavailable");
            }
            return SeedList.of(addresses.toArray(String[]::new));
        }

        @Override
        public long refreshIntervalNs()
        {
            return intervalNs;
        }
    }
}
