package io.hearsay.examples.chat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Runs the chat in two processes on this machine, with free ports and a new cluster key. In production, your platform
 * starts the instances, and sets <code>hearsay.discovery</code> and <code>hearsay.key-file</code>.
 */
public final class TwoInstances
{
    private TwoInstances()
    {
    }

    /** Runs until both instances have ended, or until Ctrl+C. The arguments are passed to both instances. */
    public static void main(final String[] args) throws IOException, InterruptedException
    {
        final byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        final Path keyFile = Files.createTempFile("hearsay-chat-", ".key"); // Only its owner can read the file.
        keyFile.toFile().deleteOnExit();
        Files.writeString(keyFile, HexFormat.of().formatHex(key));

        final List<String> addresses;
        final List<Integer> httpPorts;
        try (DatagramSocket udpA = new DatagramSocket(0); DatagramSocket udpB = new DatagramSocket(0);
            ServerSocket httpA = new ServerSocket(0); ServerSocket httpB = new ServerSocket(0))
        {
            addresses = List.of("127.0.0.1:" + udpA.getLocalPort(), "127.0.0.1:" + udpB.getLocalPort());
            httpPorts = List.of(httpA.getLocalPort(), httpB.getLocalPort());
        }

        Runtime.getRuntime().addShutdownHook(new Thread(TwoInstances::stopInstances));
        final List<String> names = List.of("a", "b");
        final List<Process> instances = new ArrayList<>();
        for (int i = 0; i < names.size(); i++)
        {
            final List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-exports", "java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens", "java.base/sun.nio.ch=ALL-UNNAMED",
                "-cp", System.getProperty("java.class.path"), Chat.class.getName(),
                "--hearsay.node-name=" + names.get(i), "--hearsay.bind=" + addresses.get(i),
                "--hearsay.discovery=" + String.join(",", addresses), "--hearsay.key-file=" + keyFile,
                "--server.address=127.0.0.1", "--server.port=" + httpPorts.get(i),
                "--spring.main.banner-mode=off", "--logging.level.root=warn"));
            command.addAll(List.of(args));
            instances.add(new ProcessBuilder(command).inheritIO().start());
        }

        for (int i = 0; i < names.size(); i++)
        {
            final String url = "http://127.0.0.1:" + httpPorts.get(i) + "/";
            while (!isReady(url))
            {
                if (!instances.stream().allMatch(Process::isAlive))
                {
                    throw new IllegalStateException("An instance has ended during startup. Its log shows the cause.");
                }
                Thread.sleep(200);
            }
            System.out.println("Instance " + names.get(i) + " (process " + instances.get(i).pid() + "): " + url);
        }
        System.out.println("Open both addresses in a browser. Ctrl+C stops both instances.");
        instances.forEach(instance -> instance.onExit().join());
    }

    private static boolean isReady(final String url)
    {
        try
        {
            URI.create(url + "actuator/health").toURL().openStream().close();
            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private static void stopInstances()
    {
        final List<ProcessHandle> instances = ProcessHandle.current().children().toList();
        instances.forEach(ProcessHandle::destroy);
        instances.forEach(instance -> instance.onExit().join());
    }
}
