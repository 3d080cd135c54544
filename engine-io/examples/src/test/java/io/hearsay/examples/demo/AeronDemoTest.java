package io.hearsay.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

@Tag("ci")
@Timeout(90)
class AeronDemoTest
{
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private int run(final Map<String, String> properties)
    {
        return DemoRunner.run(AeronDemo::run, properties::get, new PrintStream(out, true, UTF_8));
    }

    private String lastLine()
    {
        final List<String> lines = out.toString(UTF_8).lines().toList();
        return lines.get(lines.size() - 1);
    }

    @Test
    void shouldBridgeMessagesInBothDirections()
    {
        assertEquals(0, run(Map.of("demo.messages", "500")), out::toString);
        assertTrue(lastLine().matches("DEMO OK nodes=3 to-aeron=1500 from-aeron=500 delivered=3000 lost=0 " +
            "duplicated=0 ms=\\d+"), lastLine());
        assertEquals(9, out.toString(UTF_8).lines().count(), out::toString);
        assertTrue(out.toString(UTF_8).contains("bridge: messages republished 1500; messages offered 500"));
    }

    @Test
    void shouldReportCauseOfFailure()
    {
        assertEquals(1, run(Map.of("demo.messages", "0")));
        assertTrue(lastLine().startsWith("DEMO FAILED demo.messages=0 must be an integer from 1 to "), lastLine());
        assertEquals(1, run(Map.of("demo.messages", "10000000", "demo.timeout", "1")));
        assertTrue(lastLine().startsWith("DEMO FAILED timed out after 1 s: "), lastLine());
    }

    @Test
    void shouldDetectDuplicateAndCorruptMessages()
    {
        final DeliveryCheck check = new DeliveryCheck("a to b", 2);
        check.onMessage(1, true);
        assertFailure("a to b: message 1 arrived twice", () -> check.onMessage(1, true));
        assertFailure("a to b: message 2 does not match any published message", () -> check.onMessage(2, true));
        assertFailure("a to b: message -1 does not match any published message", () -> check.onMessage(-1, true));
        assertFailure("a to b: message 0 does not match any published message", () -> check.onMessage(0, false));
        assertEquals(1, check.count());
    }

    private static void assertFailure(final String reason, final Executable executable)
    {
        assertEquals(reason, assertThrows(DemoFailure.class, executable).getMessage());
    }
}
