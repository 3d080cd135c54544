package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

import io.hearsay.Change;
import io.hearsay.NotSyncedException;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.OfferResult;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.cli.json.JsonLineReader.InvalidLineException;
import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.status.TableSizes;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads and writes replicated tables through a running engine.
 */
@Command(
    name = TableCommand.NAME,
    mixinStandardHelpOptions = true,
    description = {
        "List, read and write replicated key-value tables.",
        "With --json, a key or value that is not UTF-8 is in Base64, and keyEncoding or valueEncoding is base64.",
        "Example: hearsay table put limits EURUSD 1000000",
        "Example: hearsay table put models fraud --stdin < model.bin",
        "Example: hearsay table export > tables.jsonl"})
final class TableCommand implements Runnable
{
    static final String NAME = "table";

    private static final int POLL_LIMIT = 256;
    private static final int MAX_LISTED_TABLES = 65_536;
    private static final long RECEIPT_TIMEOUT_NS = 30_000_000_000L;
    private static final long SYNC_TIMEOUT_NS = 30_000_000_000L;
    private static final long STOP_CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    private volatile boolean isStopped;

    /** The code that a CLI table subcommand runs. It returns the process exit code. */
    @FunctionalInterface
    private interface TableTask
    {
        int run(GossipClient client, SharedTable table);
    }

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(), "Missing command. Expected one of: " + String.join(", ", spec.subcommands().keySet()));
    }

    @Command(name = "put", mixinStandardHelpOptions = true, description = "Set the value of a key on all nodes.")
    int put(
        @Parameters(paramLabel = "TABLE", description = "Table name.") final String name,
        @Parameters(paramLabel = "KEY", description = "Key of the entry.") final String key,
        @Parameters(paramLabel = "VALUE", arity = "0..1", description = "Text to store.") final String text,
        @Option(names = "--stdin", description = "Store all of standard input unchanged, instead of VALUE.")
        final boolean isStandardInput) throws IOException
    {
        if (isStandardInput == (text != null))
        {
            throw new ParameterException(spec.subcommands().get("put"), "Specify either VALUE or --stdin.");
        }

        final byte[] keyBytes = key.getBytes(UTF_8);
        final byte[] value = isStandardInput ? readValue() : text.getBytes(UTF_8);
        return withTable(name, (client, table) -> report(client, key, value.length,
            table.put(new UnsafeBuffer(keyBytes), 0, keyBytes.length, new UnsafeBuffer(value), 0, value.length)));
    }

    private byte[] readValue() throws IOException
    {
        final byte[] value = ProcessContext.of(spec).input().get().readNBytes(SharedTable.MAX_VALUE_LENGTH + 1);
        if (value.length > SharedTable.MAX_VALUE_LENGTH)
        {
            throw new IllegalStateException("The input is longer than the " + SharedTable.MAX_VALUE_LENGTH +
                " bytes that a table value can have. Shorten the value or split it across several keys.");
        }
        return value;
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove a key on all nodes.")
    int remove(
        @Parameters(paramLabel = "TABLE", description = "Table name.") final String name,
        @Parameters(paramLabel = "KEY", description = "Key of the entry.") final String key) throws IOException
    {
        return withTable(name, (client, table) -> report(client, key, 0, table.remove(key)));
    }

    @Command(
        name = "get", mixinStandardHelpOptions = true,
        description = "Print the value of a key. Exits with code 1 if the key does not exist.")
    int get(
        @Parameters(paramLabel = "TABLE", description = "Table name.") final String name,
        @Parameters(paramLabel = "KEY", description = "Key of the entry.") final String key,
        @Option(names = "--raw", description = "Write the value unchanged and without a line feed, even to a terminal.")
        final boolean isRaw) throws IOException
    {
        final DirectBuffer keyBuffer = new UnsafeBuffer(key.getBytes(UTF_8));
        final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
        return withTable(name, (client, table) ->
        {
            final int length = read(table, () -> table.get(keyBuffer, 0, keyBuffer.capacity(), buffer, 0));
            if (length == SharedTable.NO_VALUE)
            {
                return 1;
            }

            final ProcessContext process = ProcessContext.of(spec);
            final PrintStream out = process.output().buffered();
            final byte[] value = copy(buffer, 0, length);
            final boolean isEscaped = !isRaw && process.isTerminal().getAsBoolean();
            out.writeBytes(isEscaped ? SafeText.printable(value).getBytes(UTF_8) : value);
            out.print(isRaw ? "" : "\n");
            out.flush();
            return 0;
        });
    }

    @Command(
        name = "list", mixinStandardHelpOptions = true,
        description = "Print all keys and values of a table, or all tables and their sizes if no table is given.")
    int list(
        @Parameters(paramLabel = "TABLE", arity = "0..1", description = "Table name.") final String name,
        @Option(names = "--json", description = "Print one JSON object per line.") final boolean isJson)
        throws IOException
    {
        if (name == null)
        {
            return listTables(isJson);
        }

        return withTable(name, (client, table) ->
        {
            final Map<byte[], byte[]> values = new TreeMap<>(Arrays::compareUnsigned);
            read(table, () -> table.forEach((buffer, keyAt, keyLength, valueAt, valueLength) ->
                values.put(copy(buffer, keyAt, keyLength), copy(buffer, valueAt, valueLength))));
            // Unlike println, append does not flush.
            final PrintWriter out = spec.commandLine().getOut();
            values.forEach((key, value) -> out.append(line(key, value, isJson)).append(System.lineSeparator()));
            out.flush();
            return 0;
        });
    }

    private int listTables(final boolean isJson) throws IOException
    {
        final TableSizes sizes = TableSizes.read(target.forReading(spec.commandLine().getErr()), MAX_LISTED_TABLES);
        reportIfIncomplete(sizes.isComplete());
        if (sizes.unlistedKeyCount() > 0)
        {
            Terminal.report(spec.commandLine().getErr(), "Only " + MAX_LISTED_TABLES + " tables are listed. The " +
                "other tables contain " + sizes.unlistedKeyCount() + " keys.");
        }

        final List<String> lines = isJson ?
            sizes.tables().stream()
            .map(size -> JsonLines.object("table", size.name(), "keys", size.keyCount(), "bytes", size.length()))
            .toList() :
            new ReportTable<TableSizes.Size>().text("TABLE", size -> SafeText.printable(size.name()))
            .number("KEYS", TableSizes.Size::keyCount).number("BYTES", TableSizes.Size::length).lines(sizes.tables());
        lines.forEach(spec.commandLine().getOut()::println);
        spec.commandLine().getOut().flush();
        return 0;
    }

    @Command(
        name = "watch", mixinStandardHelpOptions = true,
        description = "Print all entries and then each change, until interrupted or the engine stops.")
    int watch(
        @Parameters(paramLabel = "TABLE", description = "Table name.") final String name,
        @Option(names = "--json", description = "Print one JSON object per line.") final boolean isJson)
        throws IOException
    {
        final ProcessContext process = ProcessContext.of(spec);
        final PrintStream out = process.output().buffered();
        final StopSignal signal = new StopSignal(process, () -> isStopped = true);
        try
        {
            return withTable(name, (client, table) -> watch(client, table, isJson, out));
        }
        finally
        {
            signal.onCompleted();
        }
    }

    private int watch(final GossipClient client, final SharedTable table, final boolean isJson, final PrintStream out)
    {
        final ChangeHandler handler = new ChangeHandler()
        {
            @Override
            public void onChange(
                final DirectBuffer buffer, final int keyAt, final int keyLength, final int valueAt, final int length)
            {
                out.println(line(copy(buffer, keyAt, keyLength), copy(buffer, valueAt, length), isJson));
            }

            @Override
            public void onRemove(
                final DirectBuffer buffer, final int keyAt, final int keyLength, final Change.Cause cause)
            {
                final byte[] key = copy(buffer, keyAt, keyLength);
                out.println(cause == Change.Cause.OUT_OF_SPACE ? outOfSpaceLine(key, isJson) : line(key, null, isJson));
            }
        };
        while (!isStopped && !out.checkError())
        {
            final boolean isConnected = client.isConnected();
            final int count = table.poll(handler, POLL_LIMIT);
            if (count == 0 && !isConnected)
            {
                Terminal.report(spec.commandLine().getErr(), ClientConsole.disconnectReason(client));
                return 1;
            }
            if (count == 0)
            {
                table.awaitChange(STOP_CHECK_INTERVAL_NS, TimeUnit.NANOSECONDS);
            }
        }

        return 0;
    }

    @Command(
        name = "export", mixinStandardHelpOptions = true,
        description = "Print a backup as JSON lines, with expiry times and without ephemeral entries.")
    int export(
        @Parameters(paramLabel = "TABLE", arity = "0..*", description = "Table names. Default: all tables.")
        final List<String> names) throws IOException
    {
        final Path directory = target.running();
        final PrintStream out = ProcessContext.of(spec).output().buffered();
        try (GossipClient client = attach(directory))
        {
            final List<String> tables = names == null ? TableBackup.tableNames(client, directory) : names;
            tables.forEach(TableLimits::requireValidName);
            for (final String name : tables)
            {
                if (TableBackup.export(client, name, out) == 0 && names != null)
                {
                    Terminal.report(spec.commandLine().getErr(),
                        "The table \"" + name + "\" has no entries to export. Check its name.");
                }
            }
        }
        out.flush();
        return 0;
    }

    @Command(
        name = "import", mixinStandardHelpOptions = true,
        description = "Write the entries of a backup on all nodes. Writes nothing if a line is damaged.")
    int restore(
        @Parameters(paramLabel = "FILE", arity = "0..1", description = "The backup. Default: standard input.")
        final Path file,
        @Option(names = "--table", paramLabel = "TABLE", description = "Import a single table under this name.")
        final String name) throws IOException
    {
        final boolean isStandardInput = file == null || file.toString().equals("-");
        try (InputStream input = isStandardInput ? ProcessContext.of(spec).input().get() : Files.newInputStream(file))
        {
            final Path directory = target.running();
            final List<TableBackup.Entry> entries = TableBackup.read(input, name);
            try (GossipClient client = attach(directory))
            {
                spec.commandLine().getOut().println(TableBackup.restore(client, entries));
                spec.commandLine().getOut().flush();
            }
            return 0;
        }
        catch (final InvalidLineException ex)
        {
            throw new IllegalStateException("Nothing was imported. " + ex.getMessage(), ex);
        }
    }

    private void reportIfIncomplete(final boolean isComplete)
    {
        if (!isComplete)
        {
            Terminal.report(
                spec.commandLine().getErr(),
                "Entries may be missing because the initial table sync has not finished. The node has just started, " +
                "cannot reach its peers, or has no space for the entries.");
        }
    }

    /** Repeats a read after the initial sync, if the node cannot answer it yet. */
    private static int read(final SharedTable table, final IntSupplier read)
    {
        try
        {
            return read.getAsInt();
        }
        catch (final NotSyncedException ignore)
        {
            table.awaitInitialSync(SYNC_TIMEOUT_NS, TimeUnit.NANOSECONDS);
            return read.getAsInt();
        }
    }

    private static byte[] copy(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    private static String outOfSpaceLine(final byte[] key, final boolean isJson)
    {
        if (isJson)
        {
            return JsonLines.object("key", key, "value", null, "outOfSpace", true);
        }

        return SafeText.printable(key) + " unknown (this node is out of space)";
    }

    private static String line(final byte[] key, final byte[] value, final boolean isJson)
    {
        if (isJson)
        {
            return JsonLines.object("key", key, "value", value);
        }

        return SafeText.printable(key) + (value == null ? " removed" : " = " + SafeText.printable(value));
    }

    private int withTable(final String name, final TableTask task) throws IOException
    {
        try (GossipClient client = attach(target.running()))
        {
            return task.run(client, client.table(name));
        }
    }

    private static GossipClient attach(final Path directory)
    {
        return GossipClient.attach(directory, ClientConsole.context().publishOnly(true));
    }

    /** Waits for a write to be confirmed and returns the exit code. */
    private int report(final GossipClient client, final String key, final int valueLength, final long result)
    {
        if (result == GossipClient.TOO_LONG)
        {
            Terminal.report(spec.commandLine().getErr(), TableLimits.explain(key.getBytes(UTF_8).length, valueLength));
            return 1;
        }
        if (result >= 0 && client.awaitConfirmed(result, RECEIPT_TIMEOUT_NS, TimeUnit.NANOSECONDS))
        {
            return 0;
        }

        final String shortfall = ClientConsole.explainTooFewMembers(client, result);
        if (shortfall != null)
        {
            Terminal.report(spec.commandLine().getErr(), "The write was not confirmed: " + shortfall);
            return 1;
        }

        Terminal.report(spec.commandLine().getErr(), result < 0 ?
            "The write was not accepted: " + OfferResult.of(result).explanation() + "." :
            "The write was not confirmed: a table had no space for it, or a member did not acknowledge it. See " +
            "'hearsay errors'.");
        return 1;
    }
}
