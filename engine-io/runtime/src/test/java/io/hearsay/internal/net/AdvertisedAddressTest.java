package io.hearsay.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdvertisedAddressTest
{
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        // The columns are the case name, bind address, interfaces, default route, seeds and expected address.
        "explicit bind, 127.0.0.1, 10.0.0.5, 10.0.0.5, 10.0.0.6:1, 127.0.0.1",
        "loopback seed first, 0.0.0.0, 172.16.0.5 10.0.0.5, 172.16.0.5, 127.0.0.1:1 10.0.0.6:1, 10.0.0.5",
        "only loopback seeds, [::], 172.16.0.5 10.0.0.5, 10.0.0.5, [::1]:1 127.0.0.1:1, 10.0.0.5",
        "unroutable seed first, 0.0.0.0, 172.16.0.5 10.0.0.5, , garbage 203.0.113.1:1 10.0.0.6:1, 10.0.0.5",
        "seed of other family, 0.0.0.0, [fd00::5] 10.0.0.5, , [fd00::6]:1, 10.0.0.5",
        "no seed, 0.0.0.0, 172.16.0.5 10.0.0.5, 10.0.0.5, '', 10.0.0.5",
        "no default route, 0.0.0.0, 169.254.0.5 10.0.0.5, , '', 10.0.0.5",
        "IPv6 only, [::], [fe80::5] [fd00::5], , '', [fd00::5]",
        "no network, 0.0.0.0, 127.0.0.1, , 127.0.0.1:1, 127.0.0.1"})
    void shouldSelectReachableAddress(
        final String name,
        final String bound,
        final String interfaces,
        final String defaultRoute,
        final String seeds,
        final String expected)
    {
        assertEquals(expected + ":7400", selector(bound, interfaces, defaultRoute).select(List.of(seeds.split(" "))));
    }

    @Test
    void shouldChangeSelectionOnlyForBetterRoute()
    {
        final AdvertisedAddress selector = selector("0.0.0.0", "172.16.0.5 10.0.0.5", "172.16.0.5");
        assertEquals("172.16.0.5:7400", selector.select(List.of()));
        assertEquals("10.0.0.5:7400", selector.select(List.of("10.0.0.6:1")));
        assertEquals("10.0.0.5:7400", selector.select(List.of("172.16.0.6:1", "10.0.0.6:1")));
        assertEquals("10.0.0.5:7400", selector.select(List.of()));
    }

    @Test
    void shouldKeepAddressDuringOutageAndThenFollowTheNewAddress()
    {
        final List<InetAddress> addresses = new ArrayList<>(List.of(parse("10.0.0.5")));
        final AtomicInteger changeCount = new AtomicInteger();
        final AdvertisedAddress selector = new AdvertisedAddress(
            "0.0.0.0:7400", target -> addresses.stream().findFirst().orElse(null), () -> addresses,
            changeCount::incrementAndGet);
        final List<String> seeds = List.of("10.0.0.6:1");
        assertEquals("10.0.0.5:7400", selector.select(seeds));

        addresses.clear();
        assertEquals("10.0.0.5:7400", selector.select(seeds));
        assertEquals(0, changeCount.get());

        addresses.add(parse("10.0.0.7"));
        assertEquals("10.0.0.7:7400", selector.select(seeds));
        assertEquals("10.0.0.7:7400", selector.select(seeds));
        assertEquals(1, changeCount.get());
    }

    @Test
    void shouldLeaveContainerBridgeWhenTheNetworkReturns()
    {
        final List<InetAddress> addresses = new ArrayList<>(List.of(parse("172.17.0.1")));
        final AdvertisedAddress selector =
            new AdvertisedAddress("0.0.0.0:7400", target -> null, () -> addresses, () -> {});
        assertEquals("172.17.0.1:7400", selector.select(List.of()));

        addresses.add(0, parse("10.0.0.7"));
        assertEquals("10.0.0.7:7400", selector.select(List.of()));
    }

    /** Models a machine on which every interface is connected to a /8 network. */
    private static AdvertisedAddress selector(final String bound, final String interfaces, final String defaultRoute)
    {
        final List<InetAddress> addresses =
            Stream.of(("127.0.0.1 [::1] " + interfaces).split(" ")).map(AdvertisedAddressTest::parse).toList();
        return new AdvertisedAddress(
            bound + ":7400",
            target -> addresses.stream()
                .filter(address -> address.getAddress()[0] == target.getAddress().getAddress()[0])
                .findFirst().orElse(defaultRoute == null ? null : parse(defaultRoute)),
            () -> addresses,
            () -> {});
    }

    private static InetAddress parse(final String host)
    {
        return AddressLiteral.parse(host + ":1", 1).getAddress();
    }
}
