package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.ChangeHandler;
import io.hearsay.ClientContext;
import io.hearsay.GossipClient;
import io.hearsay.OfferResult;
import io.hearsay.SharedTable;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads and changes the values that every node has. */
@Command(
    name = TableCommand.NAME,
    mixinStandardHelpOptions = true,
    description = {
        "Read and change tables of values that every node has, even one that starts tomorrow.",
        "Example: hearsay table put limits EURUSD 1000000"})
final class TableCommand implements Runnable
{
    static final String NAME = "table";

    private static final int POLL_LIMIT = 256;
    private static final long RECEIPT_TIMEOUT_NS = 30_000_000_000L;

    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    private volatile boolean isStopped;

    /** What a subcommand does with a table; returns the exit code. */
    @FunctionalInterface
    private interface TableTask
    {
        int run(GossipClient client, SharedTable table);
    }

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(), "missing command: " + String.join(" or ", spec.subcommands().keySet()));
    }

    @Command(name = "put", mixinStandardHelpOptions = true, description = "Give a key a value, on all nodes.")
    int put(
        @Parameters(paramLabel = "TABLE", description = "name of the table") final String name,
        @Parameters(paramLabel = "KEY") final String key,
        @Parameters(paramLabel = "VALUE") final String value) throws IOException
    {
        return with(name, (client, table) -> report(client, table.put(key, value)));
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove a key, on all nodes.")
    int remove(
        @Parameters(paramLabel = "TABLE", description = "name of the table") final String name,
        @Parameters(paramLabel = "KEY") final String key) throws IOException
    {
        return with(name, (client, table) -> report(client, table.remove(key)));
    }

    @Command(
        name = "get", mixinStandardHelpOptions = true,
        description = "Print the value of a key. Exit code 1 if it has none.")
    int get(
        @Parameters(paramLabel = "TABLE", description = "name of the table") final String name,
        @Parameters(paramLabel = "KEY") final String key) throws IOException
    {
        return with(name, (client, table) ->
        {
            final String value = table.get(key);
            if (value == null)
            {
                reportIfIncomplete(table);
                return 1;
            }

            spec.commandLine().getOut().println(value);
            spec.commandLine().getOut().flush();
            return 0;
        });
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "Print all keys and their values.")
    int list(
        @Parameters(paramLabel = "TABLE", description = "name of the table") final String name,
        @Option(names = "--json", description = "one JSON object a line") final boolean isJson) throws IOException
    {
        return with(name, (client, table) ->
        {
            final Map<String, String> values = new TreeMap<>();
            final ChangeHandler handler = (buffer, keyAt, keyLength, valueAt, valueLength) -> values.compute(
                buffer.getStringWithoutLengthUtf8(keyAt, keyLength),
                (key, old) -> text(buffer, valueAt, valueLength)); // null removes it
            reportIfIncomplete(table);
            while (table.poll(handler, POLL_LIMIT) == POLL_LIMIT)
            {
                // until there is nothing more
            }
            values.forEach((key, value) -> spec.commandLine().getOut().println(line(key, value, isJson)));
            spec.commandLine().getOut().flush();
            return 0;
        });
    }

    @Command(
        name = "watch", mixinStandardHelpOptions = true,
        description = "Print all keys and their values, then each change, until the engine ends or you press Ctrl-C.")
    int watch(
        @Parameters(paramLabel = "TABLE", description = "name of the table") final String name,
        @Option(names = "--json", description = "one JSON object a line") final boolean isJson) throws IOException
    {
        final PrintStream out = StandardOutput.OF_PROCESS.buffered();
        final StopSignal signal = new StopSignal(() -> isStopped = true);
        try
        {
            return with(name, (client, table) -> watch(client, table, isJson, out));
        }
        finally
        {
            signal.onEnded();
        }
    }

    private int watch(final GossipClient client, final SharedTable table, final boolean isJson, final PrintStream out)
    {
        final IdleStrategy idleStrategy = new BackoffIdleStrategy(1, 1, 1_000_000, 10_000_000);
        final ChangeHandler handler = (buffer, keyAt, keyLength, valueAt, valueLength) ->
            out.println(line(
                buffer.getStringWithoutLengthUtf8(keyAt, keyLength), text(buffer, valueAt, valueLength), isJson));
        while (!isStopped && !out.checkError())
        {
            final boolean isConnected = client.isConnected();
            final int count = table.poll(handler, POLL_LIMIT);
            if (count == 0 && !isConnected)
            {
                Terminal.report(spec.commandLine().getErr(), ClientConsole.reasonOfEnd(client));
                return 1;
            }
            idleStrategy.idle(count);
        }

        return 0;
    }

    private void reportIfIncomplete(final SharedTable table)
    {
        if (!table.awaitInitialSync(0))
        {
            Terminal.report(
                spec.commandLine().getErr(),
                "values may be missing: this node has just started, or no node that discovery names answers");
        }
    }

    private static String text(final DirectBuffer buffer, final int offset, final int length)
    {
        return length == ChangeHandler.REMOVED ? null : buffer.getStringWithoutLengthUtf8(offset, length);
    }

    private static String line(final String key, final String value, final boolean isJson)
    {
        if (isJson)
        {
            return Json.object("key", key, "value", value);
        }

        return SafeText.printable(key) + (value == null ? " removed" : " = " + SafeText.printable(value));
    }

    private int with(final String name, final TableTask task) throws IOException
    {
        try (GossipClient client = GossipClient.connect(target.running(), new ClientContext().publishOnly()))
        {
            return task.run(client, client.table(name));
        }
    }

    /** Waits for the receipt of a write, and returns the exit code. */
    private int report(final GossipClient client, final long result)
    {
        if (result >= 0 && client.awaitConfirmed(result, RECEIPT_TIMEOUT_NS))
        {
            return 0;
        }

        Terminal.report(spec.commandLine().getErr(), result < 0 ? OfferResult.of(result).explanation() :
            "not confirmed: the table rejected the write, or a member did not acknowledge it. See 'hearsay errors'.");
        return 1;
    }
}
