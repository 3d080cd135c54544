package io.hearsay.internal.metrics;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.TableRows;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.status.TableSizes;
import org.junit.jupiter.api.Tag;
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
        assertEquals("", new StatusPage(directory, () -> 0).inventory());
    }

    @Test
    void shouldReplaceSeparatorsInNames() throws IOException
    {
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1))
        {
            engine.member(0, 2, MemberEntry.STATE_FAILED, MemberEntry.UNKNOWN
                .with(MemberEntry.NAME, "b\t\u202e").with(MemberEntry.ZONE, "east").with(MemberEntry.ADDRESS, "b:1")
                .with(MemberEntry.UNREACHABLE, "c,d").with(MemberEntry.VERSION, "1.2.3")
                .with(MemberEntry.CLUSTER, "shop"));
            engine.topic(0, 7, "x\ny", 3, 99);
            engine.table(1, "t\tu", 2, 128, 5);

            assertEquals(
                List.of("0000000000000002\tfailed\t0\tb??\teast\tb:1\tc, d\t1.2.3\t\t\tshop"),
                lines(directory, "member"));
            assertEquals(List.of("7\t3\t99\tx?y"), lines(directory, "topic"));
            assertEquals(List.of("t?u\t2\t128\t5"), lines(directory, "table"));
        }
    }

    @Test
    void shouldListMembersThatNeedAttentionFirst() throws IOException
    {
        try (EngineFileFixture engine = new EngineFileFixture(directory, 1))
        {
            final MemberEntry running = MemberEntry.UNKNOWN.with(MemberEntry.STATE, "running");
            engine.member(0, 1, MemberEntry.STATE_ALIVE, running);
            engine.member(1, 2, MemberEntry.STATE_ALIVE, running);
            engine.member(2, 3, MemberEntry.STATE_ALIVE, running);
            engine.member(3, 4, MemberEntry.STATE_ALIVE, running.with(MemberEntry.STATE, "degraded"));
            engine.row(CounterScope.PEER, 0, 3, "c", Map.of(CounterDescriptor.PEER_LAGGING, 1L));
            engine.counters.set(CounterDescriptor.LAGGING_MEMBERS, 1);

            assertEquals(
                List.of("4 degraded", "3 out of sync", "1 syncing", "2 ready"),
                lines(directory, "member").stream().map(line -> line.replaceAll("0+(.)\t(.*?)\t.*", "$1 $2")).toList());
        }
    }

    @Tag("ci")
    @Test
    void shouldReportTheSameTableSizesAsAScan() throws Exception
    {
        try (Hearsay node = TestEngines.builder(directory.resolve("a")).option("hearsay.tableLength", "1m").build())
        {
            node.start();
            for (int i = 0; i < TableRows.MAX_TABLES + 3; i++)
            {
                node.table("t" + i).put("k", "v".repeat(i)).get();
            }
            node.table("t0").put("k", "longer").get();
            final Path engine = GossipEngine.of(node).directory();
            final List<String> lines = lines(engine, "table");

            assertEquals(TableRows.MAX_TABLES + 1, lines.size());
            assertTrue(lines.get(0).matches("\t3\t\\d+\t3"), lines.get(0));
            assertTrue(TableSizes.read(engine, 1_000).tables().stream()
                .map(size -> size.name() + "\t1\t" + size.length() + (size.name().equals("t0") ? "\t2" : "\t1"))
                .toList().containsAll(lines.subList(1, lines.size())), lines::toString);
        }
    }

    private static List<String> lines(final Path directory, final String kind)
    {
        return new StatusPage(directory, () -> 0).inventory().lines().filter(line -> line.startsWith(kind + "\t"))
            .map(line -> line.substring(kind.length() + 1)).toList();
    }
}
