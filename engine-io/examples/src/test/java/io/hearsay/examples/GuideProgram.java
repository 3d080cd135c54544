package io.hearsay.examples;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

import com.sun.net.httpserver.HttpServer;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.status.EngineStatus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs a program from a guide on a thread of this JVM. The program's output, files, HTTP server and shutdown hooks are
 * redirected to the public methods of this class, so that several instances can run together and be stopped.
 */
public final class GuideProgram implements AutoCloseable
{
    private static final Pattern CLASS = Pattern.compile("public class (\\w+)\\s+\\{");

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(output, true, UTF_8);
    private final List<Runnable> shutdownHooks = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Integer> httpPort = new CompletableFuture<>();
    private final Path directory;
    private final Path engineDirectory;
    private final URLClassLoader loader;
    private final Thread thread;

    /** Starts a program that {@link #compile} has written to the directory. The seed is null for the first node. */
    GuideProgram(final Path directory, final String main, final String name, final GuideProgram seed)
        throws IOException
    {
        this.directory = directory;
        engineDirectory = directory.resolve(name);
        loader = new URLClassLoader(new URL[]{directory.toUri().toURL()}, GuideProgram.class.getClassLoader());
        final Map<String, String> properties = Map.of(
            "hearsay.keyFile", TestEngines.keyFile(directory, "cluster.key").toString(),
            "hearsay.discovery", seed == null ? "" : seed.awaitAddress(),
            "hearsay.nodeName", name,
            "hearsay.bind", "127.0.0.1:0",
            "hearsay.directory", engineDirectory.toString(),
            // The first node of a cluster waits for two probe intervals before its initial sync is complete.
            "hearsay.probeInterval", "20ms");
        thread = new Thread(() -> run(main, properties), "main-" + name);
        thread.start();
    }

    /** Compiles a program into a directory, and returns the name of its class. */
    static String compile(final Path directory, final String program) throws IOException
    {
        final Matcher declaration = CLASS.matcher(program);
        assertTrue(declaration.find(), program);
        final String name = declaration.group(1);
        final Path source = Files.writeString(directory.resolve(name + ".java"), declaration
            .replaceFirst("$0 public static " + GuideProgram.class.getName() + " process;")
            .replace("System.out", "process.out()")
            .replace("Runtime.getRuntime()", "process")
            .replace("Path.of(", "process.path(")
            .replace("server.start()", "process.start(server)"));
        assertEquals(0, ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString()));
        return name;
    }

    private void run(final String main, final Map<String, String> properties)
    {
        Host.CURRENT.set(new Host()
        {
            @Override
            public String property(final String key)
            {
                return properties.get(key);
            }
        });
        try
        {
            final Class<?> type = loader.loadClass(main);
            type.getField("process").set(null, this);
            type.getMethod("main", String[].class).invoke(null, (Object)new String[]{"0"});
        }
        catch (final ReflectiveOperationException ex)
        {
            ex.printStackTrace(out);
        }
    }

    public PrintStream out()
    {
        return out;
    }

    public Path path(final String name)
    {
        return directory.resolve(name);
    }

    public void addShutdownHook(final Thread hook)
    {
        shutdownHooks.add(hook);
    }

    public void start(final HttpServer server)
    {
        server.start();
        shutdownHooks.add(() -> server.stop(0));
        httpPort.complete(server.getAddress().getPort());
    }

    int awaitHttpPort()
    {
        await(httpPort::isDone, "the HTTP server");
        return httpPort.join();
    }

    void awaitOutput(final String text)
    {
        await(() -> output.toString(UTF_8).contains(text), "the output \"" + text + "\"");
    }

    private String awaitAddress()
    {
        await(() -> !address().isEmpty(), "the seed to start");
        return address();
    }

    private String address()
    {
        try (EngineStatus status = EngineStatus.open(engineDirectory))
        {
            return status.address();
        }
        catch (final IOException ignore)
        {
            return "";
        }
    }

    private void await(final BooleanSupplier condition, final String description)
    {
        try
        {
            Await.until(condition, description);
        }
        catch (final AssertionError ex)
        {
            throw new AssertionError(ex.getMessage() + ". The program printed:\n" + output.toString(UTF_8), ex);
        }
    }

    /** Ends the program as SIGTERM does. */
    @Override
    public void close() throws IOException
    {
        thread.interrupt();
        Await.until(() -> !thread.isAlive(), "the program to end");
        shutdownHooks.forEach(Runnable::run);
        loader.close();
    }
}
