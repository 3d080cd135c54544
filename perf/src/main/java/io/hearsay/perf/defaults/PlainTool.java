package io.hearsay.perf.defaults;

import org.jspecify.annotations.NullMarked;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/** The baseline of the {@link CliRig}, which is a Java program that does only the input or output of a command. */
@NullMarked
final class PlainTool
{
    private PlainTool()
    {
    }

    /** Does nothing, or with <code>read</code> reads lines, or with <code>print COUNT LENGTH</code> prints them. */
    static void main(final String[] args) throws IOException
    {
        if (args.length == 1)
        {
            final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            long count = 0;
            while (in.readLine() != null)
            {
                count++;
            }
            System.out.println(count);
        }
        else if (args.length == 3)
        {
            final int count = Integer.parseInt(args[1]);
            final String value = "v".repeat(Integer.parseInt(args[2]));
            try (Writer out = new BufferedWriter(new OutputStreamWriter(System.out, StandardCharsets.UTF_8)))
            {
                for (int i = 0; i < count; i++)
                {
                    out.append("room-7/user-").append(Integer.toString(i)).append('\t').append(value).append('\n');
                }
            }
        }
    }
}
