package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.FileTransfer;
import io.hearsay.Hearsay;
import io.hearsay.NotSyncedException;
import io.hearsay.OpenFile;
import io.hearsay.Receipt;
import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.node.Node;
import org.agrona.IoUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Uses a file store through a running engine, as a guest with a temporary directory. */
@Command(
    name = "file",
    mixinStandardHelpOptions = true,
    description = {
        "Publish, fetch, list and remove the files of a file store.",
        "The files are kept by the applications that have opened the store.",
        "Example: hearsay file put models ranking ranking-v7.onnx"})
@NullMarked
@SuppressWarnings("NullAway.Init") // Picocli sets the fields.
final class FileCommand implements Runnable
{
    private static final String STANDARD_STREAM = "-";
    private static final Duration REFRESH_INTERVAL = Duration.ofMillis(200);
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    @Spec
    private CommandSpec spec;

    @Mixin
    private EngineTarget target;

    /** Keeps the node's logger reachable, because a logger that is garbage collected loses its level. */
    private @Nullable Logger logger;

    /** An attached node and its store, whose directory is deleted at the end, or on a signal. */
    private record Session(Hearsay node, FileStore store, Path directory) implements AutoCloseable
    {
        @Override
        public void close()
        {
            node.close();
            IoUtil.delete(directory.toFile(), true);
        }
    }

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(), "Missing command. Expected one of: " + String.join(", ", spec.subcommands().keySet()));
    }

    @Command(
        name = "put", mixinStandardHelpOptions = true,
        description = "Publish a file, and wait until every member that has opened the store has it on disk.")
    int put(
        @Parameters(paramLabel = "STORE", description = "Name of the store.") final String storeName,
        @Parameters(paramLabel = "NAME", description = "Name of the file in the store.") final String name,
        @Parameters(paramLabel = "SOURCE", description = "File to read, or - for standard input.") final Path source)
        throws IOException, InterruptedException
    {
        try (Session session = open(storeName, TEMPORARY, _ -> false))
        {
            final FileStore store = session.store;
            return awaitReceipt(store, name, isStandardStream(source) ?
                store.put(name, ProcessContext.of(spec).input().get()) : store.put(name, source));
        }
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove a file on all nodes.")
    int remove(
        @Parameters(paramLabel = "STORE", description = "Name of the store.") final String storeName,
        @Parameters(paramLabel = "NAME", description = "Name of the file in the store.") final String name)
        throws IOException, InterruptedException
    {
        try (Session session = open(storeName, TEMPORARY, _ -> false))
        {
            return awaitReceipt(session.store, name, session.store.remove(name));
        }
    }

    private int awaitReceipt(final FileStore store, final String name, final CompletableFuture<Receipt> future)
        throws InterruptedException
    {
        try (ProgressBar bar = newProgressBar(true))
        {
            while (!isDone(future))
            {
                bar.show(transfersOf(store, name));
            }
        }
        if (future.isCompletedExceptionally())
        {
            Terminal.report(spec.commandLine().getErr(), String.valueOf(future.exceptionNow().getMessage()));
            return 1;
        }
        final int count = future.resultNow().memberCount();
        spec.commandLine().getOut().println("Confirmed by " + count + (count == 1 ? " member." : " members."));
        return 0;
    }

    private static boolean isDone(final CompletableFuture<Receipt> future) throws InterruptedException
    {
        try
        {
            future.get(REFRESH_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (final ExecutionException | TimeoutException _)
        {
            // The caller inspects the future.
        }
        return future.isDone();
    }

    @Command(
        name = "get", mixinStandardHelpOptions = true,
        description = "Fetch a file. Exits with code 1 if the file does not exist.")
    int get(
        @Parameters(paramLabel = "STORE", description = "Name of the store.") final String storeName,
        @Parameters(paramLabel = "NAME", description = "Name of the file in the store.") final String name,
        @Parameters(paramLabel = "TARGET", description = "File to create or replace, or - for standard output.")
        final Path destination) throws IOException
    {
        final boolean isStream = isStandardStream(destination);
        final Path path = Files.exists(destination) && !isStream ? destination.toRealPath() : destination;
        final Path parent = isStream ? TEMPORARY : path.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent) ||
            !isStream && Files.exists(path) && !Files.isRegularFile(path))
        {
            throw new IllegalArgumentException("Cannot write to " + destination +
                ". Specify a regular file in an existing directory, or - for standard output.");
        }
        try (Session session = open(storeName, parent, name::equals);
            OpenFile file = fetch(session, name, !isStream))
        {
            if (isStream)
            {
                print(file.stream(0));
                return 0;
            }
            keepPermissions(path, file.path());
            Files.move(file.path(), path, StandardCopyOption.ATOMIC_MOVE);
            return 0;
        }
    }

    private static void keepPermissions(final Path replaced, final Path replacement) throws IOException
    {
        if (Files.exists(replaced) && replaced.getFileSystem().supportedFileAttributeViews().contains("posix"))
        {
            Files.setPosixFilePermissions(replacement, Files.getPosixFilePermissions(replaced));
        }
    }

    private OpenFile fetch(final Session session, final String name, final boolean showsProgress)
    {
        try (ProgressBar bar = newProgressBar(showsProgress))
        {
            while (true)
            {
                final List<FileTransfer> own = transfersOf(session.store, name).stream()
                    .filter(transfer -> transfer.member().equals(session.node.self())).limit(1).toList();
                bar.show(own);
                final Optional<String> problem = own.stream().findAny().flatMap(FileTransfer::problem);
                try
                {
                    return session.store.open(name, REFRESH_INTERVAL).orElseThrow(() -> new IllegalStateException(
                        "The store \"" + session.store.name() + "\" has no file \"" + name + "\"."));
                }
                catch (final NotSyncedException ex)
                {
                    if (problem.isPresent() || own.isEmpty() && session.node.state() != Hearsay.State.RUNNING)
                    {
                        throw new IllegalStateException(
                            "Cannot fetch the file \"" + name + "\". " + problem.orElseGet(ex::getMessage), ex);
                    }
                }
            }
        }
    }

    private void print(final InputStream contents) throws IOException
    {
        final PrintStream out = ProcessContext.of(spec).output().buffered();
        contents.transferTo(out);
        out.flush();
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "Print the files of a store.")
    int list(
        @Parameters(paramLabel = "STORE", description = "Name of the store.") final String storeName,
        @Option(names = "--json", description = "Print one JSON object per line.") final boolean isJson)
        throws IOException
    {
        final List<FileInfo> files;
        try (Session session = open(storeName, TEMPORARY, _ -> false))
        {
            files = session.store.list();
        }
        final List<String> lines = isJson ?
            files.stream().map(file -> JsonLines.object("name", file.name(), "bytes", file.length(),
            "written", file.writtenAt().toString(), "version", file.version())).toList() :
            new ReportTable<FileInfo>().text("NAME", file -> SafeText.printable(file.name()))
            .number("BYTES", FileInfo::length).text("WRITTEN", file -> file.writtenAt().toString())
            .text("VERSION", FileInfo::version).lines(files);
        final PrintWriter out = spec.commandLine().getOut();
        lines.forEach(out::println);
        out.flush();
        return 0;
    }

    private static boolean isStandardStream(final Path path)
    {
        return path.toString().equals(STANDARD_STREAM);
    }

    private static List<FileTransfer> transfersOf(final FileStore store, final String name)
    {
        return store.transfers().stream().filter(transfer -> transfer.file().name().equals(name)).toList();
    }

    private ProgressBar newProgressBar(final boolean isWanted)
    {
        return new ProgressBar(
            spec.commandLine().getOut(), isWanted && ProcessContext.of(spec).isTerminal().getAsBoolean());
    }

    /** Each command reports its failure itself, so the node's errors are ignored. Its events are not logged. */
    private Session open(final String storeName, final Path parent, final Predicate<String> filter) throws IOException
    {
        logger = Logger.getLogger(ErrorLogger.NAME);
        logger.setLevel(Level.WARNING);
        final Hearsay node = Hearsay.builder().attach(target.running()).errorHandler(_ -> {}).build();
        final Path directory = Files.createTempDirectory(parent, ".hearsay-file-");
        try
        {
            final Session session =
                new Session(node, Node.of(node).fileStores().openAsGuest(storeName, directory, filter), directory);
            ProcessContext.of(spec).shutdownHooks().accept(new Thread(session::close, "hearsay-shutdown"));
            node.start();
            return session;
        }
        catch (final RuntimeException ex)
        {
            node.close();
            IoUtil.delete(directory.toFile(), true);
            throw ex;
        }
    }
}
