package io.hearsay.internal.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.internal.core.options.EngineProperty;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Validates the deployment files offline with kubectl and systemd-analyze, if these tools are installed.
 */
@Timeout(60)
class DeployTest
{
    private static final Path DEPLOY = Path.of("..", "deploy").toAbsolutePath().normalize();

    private static void assumeInstalled(final String tool)
    {
        assumeTrue(
            Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch((folder) -> Files.isExecutable(Path.of(folder, tool))),
            tool + " is not on the path");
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
     * Finds unknown manifest fields by comparing two offline commands: <code>kubectl set</code> drops unknown fields,
     * and <code>kubectl label</code> preserves them.
     */
    @Tag("ci")
    @Test
    void shouldUseOnlyValidKubernetesFields() throws IOException, InterruptedException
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

    @Tag("ci")
    @Test
    void shouldMountSecretOfCertManager() throws IOException, InterruptedException
    {
        final Path patch = DEPLOY.resolve("certificates-patch.yaml");
        final String arguments = Files.readString(patch).split("args: \\[")[1].split("]")[0];
        HearsayCommand.commandLine().parseArgs(arguments.replace("'", "").split(", "));
        assertTrue(Files.readString(DEPLOY.resolve("cert-manager.yaml")).contains("secretName: limits-tls\n"));
        assumeInstalled("kubectl");

        final String statefulSet = Files.readString(DEPLOY.resolve("kubernetes.yaml")).split("(?m)^---$")[1];
        final String patched = String.join("\n", run(
            statefulSet, "kubectl", "patch", "--local", "-f", "-", "--patch-file", patch.toString(), "-o", "yaml"));
        assertTrue(patched.contains("secretName: limits-tls") && !patched.contains("limits-key"), patched);
        assertEquals(List.of(), unknown(patched, "env", "A=b"));
    }

    @Tag("ci")
    @Test
    void shouldRunGatewayAsSidecar() throws IOException, InterruptedException
    {
        final String deployment = Files.readString(DEPLOY.resolve("gateway-sidecar.yaml"));
        final String[] arguments = deployment.split("args: \\[")[1].split("]")[0].replace("'", "").split(", ");
        assertEquals("gateway", HearsayCommand.commandLine().parseArgs(arguments).subcommand().commandSpec().name());

        assumeInstalled("kubectl");
        assertEquals(List.of(), unknown(deployment, "serviceaccount", "default"));
    }

    @Tag("ci")
    @Test
    void shouldPassTopologyLabelToZoneOption() throws IOException, InterruptedException
    {
        final String guide = Files.readString(DEPLOY.resolve("../docs/operations/KUBERNETES.md"));
        final String example = guide.split("## Zones")[1].split("```(yaml)?\n")[1];
        assertTrue(example.contains("-D" + EngineProperty.ZONE.key() + "=$(ZONE)"), example);

        assumeInstalled("kubectl");
        final String statefulSet = Files.readString(DEPLOY.resolve("kubernetes.yaml")).split("(?m)^---$")[1];
        final String withZone = statefulSet.replace("          ports:\n", example.indent(10) + "          ports:\n");
        assertTrue(withZone.contains("topology.kubernetes.io/zone"));
        assertEquals(List.of(), unknown(withZone, "serviceaccount", "default"));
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

    @Tag("ci")
    @Test
    void shouldHaveValidHardenedSystemdUnit() throws IOException, InterruptedException
    {
        assumeInstalled("systemd-analyze");
        final String unit = DEPLOY.resolve("hearsay.service").toString();
        assertEquals(List.of(), run("", "systemd-analyze", "verify", "--man=no", unit));
        // The systemd exposure score must not exceed 2.0 out of 10.
        run("", "systemd-analyze", "security", "--no-pager", "--offline=true", "--threshold=20", unit);
    }

    @Test
    void shouldUseValidOptionsInSystemdUnit() throws IOException
    {
        final String unit = Files.readString(DEPLOY.resolve("hearsay.service")).replace("\\\n", "");
        final String command = unit.lines().filter((line) -> line.startsWith("ExecStart=")).findFirst().orElseThrow();
        HearsayCommand.commandLine().parseArgs(command.replaceAll(".*hearsay.jar ", "").split(" +"));
    }
}
