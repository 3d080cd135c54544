package io.hearsay.internal.metrics;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.MemberEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class InventoryTest
{
    @TempDir
    Path directory;

    @Test
    void shouldBeEmptyWithoutEngine()
    {
        assertEquals("", new Inventory(directory).text(0));
    }

    @Test
    void shouldReplaceSeparatorsInNamesAndReportMissingTableFile() throws IOException
    {
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1))
        {
            engine.member(0, 2, MemberEntry.STATE_FAILED, MemberEntry.UNKNOWN
                .with(MemberEntry.NAME, "b\t\u202e").with(MemberEntry.ZONE, "east").with(MemberEntry.ADDRESS, "b:1")
                .with(MemberEntry.UNREACHABLE, "c,d").with(MemberEntry.VERSION, "1.2.3")
                .with(MemberEntry.CLUSTER, "shop"));
            engine.counters.topics().putName(engine.counters.topics().add(7, 3, 99), new byte[]{'x', '\n', 'y'}, 3);

            final Inventory inventory = new Inventory(directory);
            assertEquals(
                List.of("0000000000000002\t4\t0\tb??\teast\tb:1\tc, d\t1.2.3\t\t\tshop"),
                lines(inventory, 0, "member"));
            assertEquals(List.of("7\t3\t99\tx?y"), lines(inventory, 0, "topic"));
            assertEquals(1, lines(inventory, 0, "table-error").size());
        }
    }

    @Test
    void shouldLimitListedTablesAndScans() throws Exception
    {
        try (Hearsay node = TestEngines.builder(directory.resolve("a")).option("hearsay.tableLength", "1m").build())
        {
            node.start().table("t0").put("k", "v").get();
            final Inventory inventory = new Inventory(GossipEngine.of(node).directory());
            final List<String> tables = lines(inventory, 0, "table");
            assertEquals(1, tables.size());
            assertTrue(tables.get(0).startsWith("t0\t1\t"), tables::toString);
            Await.until(() -> GossipEngine.of(node).counter("table-capacity") == 512 * 1024, "the capacity");

            for (int i = 1; i < Inventory.MAX_TABLES + 3; i++)
            {
                node.table("t" + i).put("k", "v").get();
            }

            final long nextScanMs = Inventory.TABLE_SCAN_INTERVAL_MS;
            assertEquals(tables, lines(inventory, nextScanMs - 1, "table"));
            assertEquals(Inventory.MAX_TABLES, lines(inventory, nextScanMs, "table").size());
            assertEquals(List.of("3"), lines(inventory, nextScanMs, "unlisted-tables"));
        }
    }

    private static List<String> lines(final Inventory inventory, final long nowMs, final String kind)
    {
        return inventory.text(nowMs).lines().filter(line -> line.startsWith(kind + "\t"))
            .map(line -> line.substring(kind.length() + 1)).toList();
    }
}
