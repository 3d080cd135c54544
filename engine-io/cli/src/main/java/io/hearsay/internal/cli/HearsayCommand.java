package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.Function;

import io.hearsay.History;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.shm.FileFailure;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The command line: <code>java -jar hearsay.jar COMMAND …</code>. A failure is one line on standard error; exit codes
 * are 0 for success, 1 for failure and 2 for wrong arguments.
 */
@Command(
    name = "hearsay",
    mixinStandardHelpOptions = true,
    versionProvider = HearsayCommand.Version.class,
    description = "A gossip engine: delivers messages from any node to every node of a cluster.",
    subcommands = {
        NodeCommand.class, KeygenCommand.class, KeysCommand.class, TrustCommand.class,
        PublishCommand.class, SendCommand.class, TailCommand.class, TableCommand.class, MembersCommand.class,
        StatCommand.class, RowCommand.Peers.class, RowCommand.Origins.class, RowCommand.Clients.class,
        LatencyCommand.class, ErrorsCommand.class, MetricsCommand.class, JournalCommand.class})
public final class HearsayCommand implements Runnable
{
    @Spec
    private CommandSpec spec;

    private HearsayCommand()
    {
    }

    public static void main(final String[] args)
    {
        // chronicle-bytes logs through SLF4J, which would complain about the missing provider.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        final PrintStream out = StandardOutput.OF_PROCESS.buffered();
        System.setOut(out);
        final int code = commandLine().execute(args);
        out.flush();
        System.exit(StandardOutput.OF_PROCESS.exitCode(new PrintWriter(System.err, true), code));
    }

    static CommandLine commandLine()
    {
        final CommandLine commandLine = new CommandLine(new HearsayCommand());
        commandLine.getSubcommands().get(NodeCommand.NAME).getCommandSpec().usageMessage().footer(OptionHelp.lines());
        // a value may begin with a hyphen, as negative numbers do
        commandLine.getSubcommands().get(TableCommand.NAME).setUnmatchedOptionsArePositionalParams(true);
        register(commandLine, Algorithm.class, Algorithm::named);
        register(commandLine, Instant.class, text -> HistoryText.time(text, ZoneId.systemDefault()));
        register(commandLine, History.class, HistoryText::parse);
        commandLine.setParameterExceptionHandler((ex, args) ->
        {
            final CommandLine failed = ex.getCommandLine();
            return fail(
                failed.getErr(),
                ex.getMessage() + suggestion(ex) + " (see " + failed.getCommandSpec().qualifiedName() + " --help)",
                CommandLine.ExitCode.USAGE);
        });
        commandLine.setExecutionExceptionHandler((ex, failed, result) ->
        {
            final boolean isUsage = ex instanceof IllegalArgumentException;
            return fail(
                failed.getErr(), describe(ex), isUsage ? CommandLine.ExitCode.USAGE : CommandLine.ExitCode.SOFTWARE);
        });
        return commandLine;
    }

    private static <T> void register(
        final CommandLine commandLine, final Class<T> type, final Function<String, T> parser)
    {
        commandLine.registerConverter(type, text ->
        {
            try
            {
                return parser.apply(text);
            }
            catch (final IllegalArgumentException ex)
            {
                throw new TypeConversionException(ex.getMessage());
            }
        });
    }

    private static int fail(final PrintWriter err, final String message, final int code)
    {
        Terminal.report(err, message);
        return code;
    }

    private static String suggestion(final ParameterException ex)
    {
        return ex instanceof UnmatchedArgumentException unmatched && !unmatched.getSuggestions().isEmpty() ?
            ", did you mean " + String.join(" or ", unmatched.getSuggestions()) + "?" : "";
    }

    private static String describe(final Exception ex)
    {
        if (ex instanceof IOException failure)
        {
            return FileFailure.describe(failure);
        }

        return ex.getMessage() == null ? ex.toString() : ex.getMessage();
    }

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(), "missing command: " + String.join(" or ", spec.subcommands().keySet()));
    }

    static final class Version implements CommandLine.IVersionProvider
    {
        @Override
        public String[] getVersion()
        {
            final String version = HearsayCommand.class.getPackage().getImplementationVersion();
            return new String[]{"hearsay " + (version == null ? "(not packaged)" : version)};
        }
    }
}
