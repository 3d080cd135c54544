package io.hearsay.internal.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import io.hearsay.FileInfo;
import io.hearsay.FileStore;
import io.hearsay.FileTransfer;
import io.hearsay.Hearsay;
import io.hearsay.HearsayFixture;
import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
class FileCommandTest extends HearsayFixture
{
    @TempDir
    Path work;

    @RegisterExtension
    final HearsayProcesses processes = new HearsayProcesses();

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final StringWriter err = new StringWriter();
    private final byte[] contents = new byte[600_000];
    private Hearsay node;
    private FileStore store;
    private boolean isTerminal;

    private record Transfer(FileInfo file, Member member, long receivedLength, Optional<String> problem)
        implements FileTransfer
    {
    }

    @BeforeEach
    void openStore()
    {
        new Random(1).nextBytes(contents);
        node = join("a");
        store = node.files("models", work.resolve("store"));
        store.ready().join();
    }

    @Test
    void shouldPutGetListAndRemove() throws IOException
    {
        final Path source = Files.write(work.resolve("source"), contents);
        assertEquals("Confirmed by 1 member.\n", run(0, "put", "models", "../x\u001b", source.toString()));
        assertArrayEquals(contents, Files.readAllBytes(store.get("../x\u001b").orElseThrow().path()));

        final Path target = Files.createDirectory(work.resolve("out")).resolve("target");
        assertEquals("", run(0, "get", "models", "../x\u001b", target.toString()));
        assertArrayEquals(contents, Files.readAllBytes(target));
        try (Stream<Path> files = Files.list(target.getParent()))
        {
            assertEquals(List.of(target), files.toList());
        }

        assertTrue(run(0, "list", "models").matches("(?s)NAME.*\n\\.\\./x\\\\u001b +600,?000 .*"), out::toString);
        assertTrue(run(0, "list", "models", "--json").contains("\"bytes\":600000"), out::toString);
        run(0, "remove", "models", "../x\u001b");
        assertEquals(List.of(), store.list());
        run(1, "get", "models", "../x\u001b", target.toString());
        assertTrue(err.toString().contains("has no file"), err::toString);
        assertArrayEquals(contents, Files.readAllBytes(target));
    }

    @Test
    void shouldNotLogEventsOfItsNode() throws IOException, InterruptedException
    {
        final Process process =
            processes.fork("file", "list", "models", "--dir", GossipEngine.of(node).directory().toString());

        assertEquals("", new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
        assertEquals(0, process.waitFor());
    }

    @Test
    void shouldUseStandardStreams()
    {
        run(0, "put", "models", "ranking", "-");
        isTerminal = true;
        run(0, "get", "models", "ranking", "-");
        assertArrayEquals(contents, out.toByteArray());
    }

    @Test
    void shouldPublishNothingIfNoMemberKeepsTheStore()
    {
        run(1, "put", "modles", "ranking", "-");
        assertTrue(err.toString().contains("no member has the store open"), err::toString);
        assertEquals("", run(0, "list", "modles", "--json"));
    }

    @Test
    void shouldShowSlowestTransferOnlyOnTerminal()
    {
        store.put("ranking", new ByteArrayInputStream(contents)).join();
        final FileInfo file = store.list().getFirst();
        final StringWriter text = new StringWriter();
        try (ProgressBar bar = new ProgressBar(new PrintWriter(text), true))
        {
            bar.show(List.of(
                new Transfer(file, node.self(), 500_000, Optional.empty()),
                new Transfer(file, node.self(), 150_000, Optional.empty())));
        }
        assertEquals("\r\u001b[K[######                  ]  25% of 0.6 MB on a\r\u001b[K", text.toString());

        isTerminal = true;
        assertTrue(run(0, "put", "models", "ranking", "-").endsWith("\r\u001b[KConfirmed by 1 member.\n"));
    }

    private String run(final int exitCode, final String... args)
    {
        final List<String> all = new ArrayList<>(List.of("file"));
        all.addAll(List.of(args));
        all.addAll(List.of("--dir", GossipEngine.of(node).directory().toString()));
        out.reset();
        final CommandLine commandLine = HearsayCommand.commandLine(new ProcessContext(
            () -> new ByteArrayInputStream(contents), new StandardOutput(out), () -> isTerminal, _ -> {}), "file");
        commandLine.setOut(new LineFeedWriter(out)).setErr(new PrintWriter(err));
        assertEquals(exitCode, commandLine.execute(all.toArray(String[]::new)), err::toString);
        return out.toString(StandardCharsets.UTF_8);
    }
}
