package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

import io.hearsay.engine.History;
import io.hearsay.internal.launch.Release;
import io.hearsay.internal.shm.FileFailure;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The entry point of <code>java -jar hearsay.jar</code>. A failure is reported as one line on standard error. The exit
 * code is 0 for success, 1 for failure and 2 for invalid arguments.
 */
@Command(
    name = "hearsay",
    mixinStandardHelpOptions = true,
    description = "Run, inspect and manage the nodes of a Hearsay cluster.")
public final class HearsayCommand implements Runnable, ProcessContext.Owner
{
    private static final List<Class<?>> SUBCOMMANDS = List.of(
        NodeCommand.class, GatewayCommand.class, KeygenCommand.class, KeysCommand.class,
        PublishCommand.class, SendCommand.class, TailCommand.class, TopicsCommand.class, TableCommand.class,
        FileCommand.class,
        MembersCommand.class, StatCommand.class, RowCommand.Peers.class, RowCommand.Origins.class,
        RowCommand.Clients.class, LatencyCommand.class, ErrorsCommand.class, MetricsCommand.class,
        JournalCommand.class);
    private static final String REPLACEMENT_CHARACTER = "\ufffd";
    private static final Set<String> WRITING_COMMANDS = Set.of(
        "hearsay table put", "hearsay table remove", "hearsay table import", "hearsay file put", "hearsay file remove",
        "hearsay publish", "hearsay send");

    @Spec
    private CommandSpec spec;

    private final ProcessContext process;

    private HearsayCommand(final ProcessContext process)
    {
        this.process = process;
    }

    public static void main(final String[] args)
    {
        final PrintStream out = ProcessContext.REAL.output().buffered();
        System.setOut(out);
        final PrintWriter text = new PrintWriter(out, true, StandardCharsets.UTF_8);
        final PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        final String damaged = findDamagedArgument(args);
        if (damaged != null)
        {
            final String encoding = System.getProperty("native.encoding");
            final String remedy = StandardCharsets.UTF_8.name().equalsIgnoreCase(encoding) ?
                "Convert the text to UTF-8." : "Set LC_ALL=C.UTF-8, and pass the text in UTF-8.";
            System.exit(fail(err, damaged + " is not valid text in the encoding of the locale, " + encoding +
                ", so Java has replaced some of its bytes. " + remedy + " To store other bytes in a table, use " +
                "'table put --stdin'.", CommandLine.ExitCode.USAGE));
        }

        final int code = commandLine(ProcessContext.REAL, args).setOut(text).setErr(err).execute(args);
        text.flush();
        System.exit(ProcessContext.REAL.output().exitCode(err, code));
    }

    /** Describes the first argument that the JVM could not decode, without its value, or returns null. */
    private static String findDamagedArgument(final String[] args)
    {
        for (int i = 0; i < args.length; i++)
        {
            if (args[i].contains(REPLACEMENT_CHARACTER))
            {
                return "Argument " + (i + 1);
            }
        }
        return System.getProperties().stringPropertyNames().stream()
            .filter(name -> name.startsWith("hearsay.") && System.getProperty(name).contains(REPLACEMENT_CHARACTER))
            .findFirst().map(name -> "The option -D" + name).orElse(null);
    }

    static CommandLine commandLine()
    {
        return commandLine(ProcessContext.REAL);
    }

    /** Adds only the subcommand that the first argument names, if any, because picocli is slow to inspect each one. */
    static CommandLine commandLine(final ProcessContext process, final String... arguments)
    {
        final CommandLine commandLine = new CommandLine(new HearsayCommand(process));
        final String name = arguments.length == 0 ? "" : arguments[0];
        SUBCOMMANDS.stream().filter(type -> type.getAnnotation(Command.class).name().equals(name)).findFirst()
            .ifPresentOrElse(commandLine::addSubcommand, () -> SUBCOMMANDS.forEach(commandLine::addSubcommand));
        HelpLayout.install(commandLine);
        installVersion(commandLine);
        commandLine.setExecutionStrategy(result ->
        {
            rejectHelpInWrite(result);
            return new CommandLine.RunLast().execute(result);
        });
        // Picocli would replace an argument such as @cluster.key with the file's contents, which could publish a key.
        commandLine.setExpandAtFiles(false);
        // Treat unknown options of the table command as positional arguments, because a value such as a negative number
        // starts with a hyphen.
        final CommandLine table = commandLine.getSubcommands().get(TableCommand.NAME);
        if (table != null)
        {
            table.setUnmatchedOptionsArePositionalParams(true)
                .setPosixClusteredShortOptionsAllowed(false); // A value such as -hot must not be taken for -h.
        }
        register(commandLine, Instant.class, text -> HistoryParser.time(text, ZoneId.systemDefault()));
        register(commandLine, History.class, HistoryParser::parse);
        commandLine.setParameterExceptionHandler((ex, args) ->
        {
            final CommandLine failed = ex.getCommandLine();
            return fail(
                failed.getErr(),
                usageError(ex) + suggestion(ex) + " (see " + failed.getCommandSpec().qualifiedName() + " --help)",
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

    private static void installVersion(final CommandLine command)
    {
        command.getCommandSpec().versionProvider(new Version());
        command.getSubcommands().values().forEach(HearsayCommand::installVersion);
    }

    /** A script may pass a word such as -h as data, and would take the exit code of the help for a completed write. */
    private static void rejectHelpInWrite(final ParseResult root)
    {
        final List<CommandLine> commands = root.asCommandLineList();
        final CommandLine command = commands.get(commands.size() - 1);
        final ParseResult result = command.getParseResult();
        final List<OptionSpec> helpOptions =
            result.matchedOptions().stream().filter(option -> option.usageHelp() || option.versionHelp()).toList();
        final boolean hasOtherArguments =
            result.matchedArgs().size() > helpOptions.size() || !result.unmatched().isEmpty();
        if (!helpOptions.isEmpty() && hasOtherArguments &&
            WRITING_COMMANDS.contains(command.getCommandSpec().qualifiedName()))
        {
            final String remedy = command.getCommandSpec().positionalParameters().isEmpty() ?
                "" : ". To pass it as a key or value, put -- before the table name";
            throw new ParameterException(command, "Nothing was written, because " +
                String.join(" or ", helpOptions.get(0).names()) + " cannot be combined with other arguments" + remedy);
        }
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

    /** Removes the prefix and suffix that picocli adds only to errors about option groups. */
    private static String usageError(final ParameterException ex)
    {
        return ex.getMessage().replaceFirst("^Error: ", "").replace(" (specify only one)", "");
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
    public ProcessContext process()
    {
        return process;
    }

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(), "Missing command. Expected one of: " + String.join(", ", spec.subcommands().keySet()));
    }

    static final class Version implements CommandLine.IVersionProvider
    {
        @Override
        public String[] getVersion()
        {
            final String version = Release.version();
            return new String[]{"hearsay " + (version.isEmpty() ? "(not packaged)" : version)};
        }
    }
}
