package io.hearsay.perf.rig;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class CycloneDdsTest
{
    @Test
    void shouldComputeMedianWithoutWarmup()
    {
        final String report = """
            [8450] participant vm:8450: new (self)
            [8450] 2.000  vm:8449 size 64 mean 86.986us min 16.576us 50% 29.825us 90% 46.662us 99% 2051.560us cnt 5704
            [8450] 2.000  rss:7.5MB vcsw:11229 ivcsw:744 recvUC:1%+6% pong:5%+7%
            [8450] 3.000  vm:8449 size 64 mean 64.671us min 16.205us 50% 20.5us 90% 34.318us 99% 1737.973us cnt 7720
            [8450] 4.000  vm:8449 size 64 mean 64.761us min 15.984us 50% 21us 90% 33.332us 99% 1863.257us cnt 7712
            [8450] 5.000  vm:8449 size 64 mean 64.761us min 15.984us 50% 20us 90% 33.332us 99% 1863.257us cnt 7712
            """;
        assertEquals(20.5, CycloneDds.median(report));
        assertEquals(Double.NaN, CycloneDds.median("no other participant"));
    }
}
