package io.hearsay.internal.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a command does not report success if it has taken a user's data for a request for help. */
class HelpOptionTest
{
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @ParameterizedTest
    @ValueSource(strings = {
        "table put t k X", "table put t X v", "table put X k v", "table put t k v X", "table put t X --stdin",
        "table remove t X", "table remove X k", "publish --topic X", "publish --topic t X", "publish text X",
        "send --to X", "send --to a X"})
    void shouldFailInsteadOfSkippingAWrite(final String command)
    {
        for (final String word : List.of("-h", "--help", "-V", "--version", "--help=true"))
        {
            err.getBuffer().setLength(0);
            assertEquals(2, run(command.replace("X", word)), word);
            assertEquals("", out.toString());
            assertTrue(err.toString().startsWith("hearsay: "), err::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "table put", "table remove", "table get t", "publish", "send"})
    void shouldPrintVersionAndHelp(final String command)
    {
        assertEquals(0, run(command + " --version"));
        assertTrue(out.toString().startsWith("hearsay "), out::toString);
        assertEquals(0, run(command + " -h"));
        assertTrue(out.toString().contains("Usage:"), out::toString);
    }

    private int run(final String command)
    {
        return HearsayCommand.commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true))
            .execute(command.split(" "));
    }
}
