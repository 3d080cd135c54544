package io.hearsay.perf.files;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class FilesRigTest
{
    @Test
    void shouldTransferTenGigabytesWithSmallHeap() throws IOException
    {
        assumeTrue(new File(System.getProperty("java.io.tmpdir")).getUsableSpace() > 40e9, "40 GB of free space");

        final Row row = run(new FilesRig(), Map.of(
            "kilobytes", "10000000", "heap", "128m", "receivers", "1", "cases", "", "warmup", "0", "rounds", "1"));

        assertTrue(row.metric("copies from source") >= 1, row::toString);
    }

    @Test
    void shouldSendAtMostTwoCopiesToSixteenNodes() throws IOException
    {
        final Row row = run(new FileFanOutRig(), Map.of("megabytes", "20"));

        assertTrue(row.metric("copies from source") <= 2 && row.metric("times one copy") <= 3, row::toString);
    }

    private static Row run(final Rig rig, final Map<String, String> options) throws IOException
    {
        final Results results = new Results();
        rig.run(new RigOptions(options::get), results, new PrintStream(OutputStream.nullOutputStream()));
        return results.rows().getFirst();
    }
}
