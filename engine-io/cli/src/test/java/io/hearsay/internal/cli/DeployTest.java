package io.hearsay.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The files in <code>deploy</code> are valid, as far as the tools of this machine can tell without a server. */
@Timeout(60)
class DeployTest
{
    private static final Path DEPLOY = Path.of("deploy").toAbsolutePath();

    private static void assumeInstalled(final String tool)
    {
        assumeTrue(
            Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch((folder) -> Files.isExecutable(Path.of(folder, tool))),
            "no " + tool + " on the path: its file in deploy was not checked");
    }

    private static List<String> run(final String input, final String... command)
        throws IOException, InterruptedException
    {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().write(input.getBytes(UTF_8));
        process.getOutputStream().close();
        final List<String> lines = process.inputReader(UTF_8).lines().toList();
        assertEquals(0, process.waitFor(), () -> String.join("\n", lines));
        return lines;
    }

    /**
     * Some commands of kubectl work on a local file and read it into the types of the API, which refuses wrong values
     * and drops unknown fields. Others keep whatever is there.
     */
    @Test
    void shouldHaveFieldsThatKubernetesKnows() throws IOException, InterruptedException
    {
        assumeInstalled("kubectl");
        final String[] objects = Files.readString(DEPLOY.resolve("kubernetes.yaml")).split("(?m)^---$");
        assertEquals(2, objects.length);
        assertEquals(List.of(), unknown(objects[0], "selector", "app=limits"));
        assertEquals(List.of(), unknown(objects[1], "env", "A=b"));
        assertEquals(
            List.of("\"readOnlyRootFileSystem\": true"),
            unknown(objects[1].replace("readOnlyRootFilesystem", "readOnlyRootFileSystem"), "env", "A=b"));
    }

    private static List<String> unknown(final String object, final String change, final String value)
        throws IOException, InterruptedException
    {
        final List<String> known = fields(run(
            object, "kubectl", "set", change, "--local", "-f", "-", value, "-o", "json"));
        return fields(run(object, "kubectl", "label", "--local", "-f", "-", "none-", "-o", "json")).stream()
            .filter((field) -> !known.contains(field) && !field.equals("\"labels\": {}")).toList();
    }

    private static List<String> fields(final List<String> json)
    {
        return json.stream().map((line) -> line.strip().replaceAll(",$", "")).toList();
    }

    @Test
    void shouldBeAUnitThatSystemdAcceptsAndConfines() throws IOException, InterruptedException
    {
        assumeInstalled("systemd-analyze");
        final String unit = DEPLOY.resolve("hearsay.service").toString();
        assertEquals(List.of(), run("", "systemd-analyze", "verify", "--man=no", unit));
        // an exposure of 2.0 of 10
        run("", "systemd-analyze", "security", "--no-pager", "--offline=true", "--threshold=20", unit);
    }

    @Test
    void shouldStartANodeWithOptionsThatExist() throws IOException
    {
        final String unit = Files.readString(DEPLOY.resolve("hearsay.service")).replace("\\\n", "");
        final String command = unit.lines().filter((line) -> line.startsWith("ExecStart=")).findFirst().orElseThrow();
        HearsayCommand.commandLine().parseArgs(command.replaceAll(".*hearsay.jar ", "").split(" +"));
    }
}
