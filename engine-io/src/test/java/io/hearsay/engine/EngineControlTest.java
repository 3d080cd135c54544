package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.engine.FakeEngine;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.keys.KeyringResponse;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastTransmitter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(120)
class EngineControlTest
{
    private static final String PASSPHRASE = "lantern orchid gravel tundra copper meadow";

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void stop()
    {
        TestEngines.closeAll(open);
        assertEquals(List.of(), errors);
        TestEngines.assertNoMapping(parent);
    }

    private Path newKey(final String name) throws IOException
    {
        final Path file = parent.resolve(name);
        KeyFile.generate(file);
        return file;
    }

    private static String idOf(final Path file) throws IOException
    {
        try (ClusterKey key = KeyFile.read(file))
        {
            return ClusterKey.format(key.id());
        }
    }

    private static byte[] newBytes()
    {
        final byte[] bytes = new byte[ClusterKey.LENGTH];
        Arrays.fill(bytes, (byte)7);
        return bytes;
    }

    private GossipEngine.Context context(final String name)
    {
        return TestEngines.contextOf(property -> null)
            .bind("127.0.0.1:0").directory(parent.resolve(name)).errorHandler(errors::add)
            .discovery();
    }

    private GossipEngine launch(final GossipEngine.Context context)
    {
        final GossipEngine engine = GossipEngine.launch(context);
        open.add(engine);
        return engine;
    }

    private EngineControl connect(final GossipEngine engine)
    {
        final EngineControl control = EngineControl.connect(engine.directory());
        open.add(control);
        return control;
    }

    private AgentInvoker invoker(final Agent agent)
    {
        final AgentInvoker invoker = new AgentInvoker(errors::add, null, agent);
        invoker.start();
        open.add(invoker);
        return invoker;
    }

    private static void assertRejected(
        final String expectedText, final EngineControl control, final Function<EngineControl, List<KeyStatus>> request)
    {
        final List<KeyStatus> before = control.keys();
        final IllegalArgumentException rejection =
            assertThrows(IllegalArgumentException.class, () -> request.apply(control));
        assertTrue(rejection.getMessage().contains(expectedText), rejection.getMessage());
        assertEquals(before, control.keys());
    }

    private static List<String> ids(final List<KeyStatus> entries)
    {
        return entries.stream().map(KeyStatus::keyId).toList();
    }

    @Test
    void shouldRotateKeysOfEngineOnDedicatedThread() throws IOException
    {
        final Path first = newKey("first");
        final Path second = newKey("second");
        final EngineControl control = connect(launch(context("a").keyFile(first)));

        assertEquals(List.of(idOf(first)), ids(control.keys()));
        assertEquals(List.of(idOf(first), idOf(second)), ids(control.addKey(second)));
        assertTrue(control.useKey(idOf(second)).get(1).isSending());
        assertEquals(List.of(idOf(second)), ids(control.removeKey(idOf(first))));
        assertEquals("AES-256-OCB", control.keys().get(0).algorithm());
    }

    @Test
    void shouldReportReasonForRejectedCommand() throws IOException
    {
        final Path first = newKey("first");
        final Path open644 = newKey("open");
        Files.setPosixFilePermissions(open644, PosixFilePermissions.fromString("rw-r--r--"));
        final Path garbage = Files.writeString(parent.resolve("garbage"), "0123456789abcdefSECRET");
        Files.setPosixFilePermissions(garbage, PosixFilePermissions.fromString("rw-------"));
        final EngineControl control = connect(launch(context("a").keyFile(first)));

        assertRejected(
            "nowhere: The key file does not exist.", control, target -> target.addKey(parent.resolve("nowhere")));
        assertRejected("chmod 600", control, target -> target.addKey(open644));
        assertRejected("is not a key file", control, target -> target.addKey(garbage));
        assertRejected("is not a regular file", control, target -> target.addKey(parent));
        assertRejected("nowhere: The passphrase file does not exist.", control,
            target -> target.addPassphrase(parent.resolve("nowhere")));
        assertRejected("chmod 600", control, target -> target.addPassphrase(open644));
        assertRejected("no key 00000007", control, target -> target.useKey("00000007"));
        assertRejected("used for sending", control, target -> target.removeKey(ids(target.keys()).get(0)));
        final IllegalArgumentException rejection =
            assertThrows(IllegalArgumentException.class, () -> control.addKey(garbage));
        assertFalse(rejection.getMessage().contains("SECRET"), rejection.getMessage());
        assertThrows(IllegalArgumentException.class, () -> control.addKey(Path.of("/" + "x".repeat(5_000))));
    }

    @Test
    void shouldReloadChangedKeyFile() throws IOException
    {
        final Path file = newKey("first");
        final String before = idOf(file);
        final EngineControl control = connect(launch(context("a").keyFile(file)));
        Files.move(newKey("second"), file, StandardCopyOption.REPLACE_EXISTING);

        assertEquals(List.of(before, idOf(file)), ids(control.reloadKeys()));
        control.useKey(idOf(file));
        assertEquals(List.of(idOf(file)), ids(control.removeKey(before)));
        assertEquals(List.of(idOf(file)), ids(control.reloadKeys()));
    }

    @Test
    void shouldRejectKeyChangesInInsecureMode() throws IOException
    {
        final Path key = newKey("key");
        final EngineControl control = connect(launch(context("a").insecure(true)));

        assertEquals("NONE", control.keys().get(0).algorithm());
        assertRejected("sends plaintext", control, target -> target.addKey(key));
        assertRejected("sends plaintext", control, EngineControl::reloadKeys);
        assertRejected("sends plaintext", control, target -> target.useKey(ids(target.keys()).get(0)));
    }

    @Tag("long")
    @Test
    void shouldKeepRunningDuringKeyDerivation() throws IOException
    {
        final Path file = Files.writeString(parent.resolve("passphrase"), PASSPHRASE + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        final GossipEngine engine = launch(
            context("a").keyFile(newKey("first")).cluster("blue").externalAgent(true));
        final int[] cycles = new int[1];
        final AgentInvoker invoker = invoker(new CountingAgent(engine.agent(), cycles));
        final GossipEngine other = launch(context("b").passphrase(PASSPHRASE).cluster("blue"));
        try (EngineControl control = EngineControl.connect(engine.directory(), invoker))
        {
            control.keys();
            final int before = cycles[0];
            final List<KeyStatus> entries = control.addPassphrase(file);

            // A blocking key derivation would take only two duty cycles, so more cycles show that the engine kept
            // running.
            assertTrue(cycles[0] - before > 10, (cycles[0] - before) + " cycles");
            assertEquals(2, entries.size());
            assertEquals(ids(connect(other).keys()).get(0), entries.get(1).keyId());
        }
    }

    @Test
    void shouldAddAKeyFromMemory()
    {
        final GossipEngine engine =
            launch(context("a").key(new byte[ClusterKey.LENGTH]).cluster("prod").externalAgent(true));
        final AgentInvoker invoker = invoker(engine.agent());
        final String idInCluster;
        try (ClusterKey key = ClusterKey.take(newBytes()); ClusterKey named = key.forCluster("prod"))
        {
            idInCluster = ClusterKey.format(named.id());
        }
        final byte[] bytes = newBytes();
        final byte[] rejected = newBytes();
        try (EngineControl control = engine.control(invoker);
            EngineControl outside = EngineControl.connect(engine.directory(), invoker))
        {
            assertEquals(idInCluster, ids(control.addKey(bytes)).get(1));
            assertArrayEquals(new byte[ClusterKey.LENGTH], bytes);
            assertThrows(IllegalStateException.class, () -> outside.addKey(rejected));
            assertArrayEquals(new byte[ClusterKey.LENGTH], rejected);
            assertRejected("has not loaded any key from a file", control, EngineControl::reloadKeys);
        }
        final EngineControl closed = engine.control(invoker);
        closed.close();
        closed.close();
        assertThrows(IllegalStateException.class, () -> closed.addKey(newBytes()));
        assertThrows(IllegalStateException.class, closed::keys);
    }

    @Test
    void shouldFailIfEngineIsNotRunning() throws IOException
    {
        final GossipEngine engine = launch(context("a").insecure(true));
        final EngineControl control = connect(engine);
        control.keys();
        engine.close();

        assertThrows(IllegalStateException.class, control::keys);
        assertThrows(IllegalStateException.class, engine::control);
        final IllegalStateException none = assertThrows(
            IllegalStateException.class, () -> EngineControl.connect(parent.resolve("nowhere")));
        assertTrue(none.getMessage().contains("nowhere"), none.getMessage());
        final Path other = Files.createDirectory(parent.resolve("other"));
        Files.write(other.resolve(EngineFileDescriptor.FILE_NAME), new byte[8_192]);
        assertThrows(IllegalStateException.class, () -> EngineControl.connect(other));
    }

    @Test
    void shouldServeTwoControlsConcurrently() throws InterruptedException
    {
        final GossipEngine engine = launch(context("a").passphrase(PASSPHRASE));
        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        final List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < 2; i++)
        {
            final EngineControl control = connect(engine);
            final String unknown = "0000000" + (i + 1);
            threads.add(new Thread(() ->
            {
                for (int round = 0; round < 500; round++)
                {
                    assertEquals(1, control.keys().size());
                    assertTrue(assertThrows(IllegalArgumentException.class, () -> control.useKey(unknown))
                        .getMessage().contains(unknown));
                }
            }));
        }
        threads.forEach(thread -> thread.setUncaughtExceptionHandler((failedThread, error) -> failures.add(error)));
        threads.forEach(Thread::start);
        for (final Thread thread : threads)
        {
            thread.join();
        }

        assertEquals(List.of(), failures);
    }

    @Test
    void shouldFailIfEngineDiesDuringCommand() throws IOException
    {
        final FakeEngine engine = new FakeEngine(parent.resolve("a"));
        final AgentInvoker invoker = invoker(engine.agent);
        final AgentInvoker death = new AgentInvoker(errors::add, null, new StepAgent(() ->
            engine.file.activityMs(EngineFileDescriptor.ACTIVITY_CLOSED)));
        death.start();
        try (EngineControl control = EngineControl.connect(parent.resolve("a"), death))
        {
            final IllegalStateException failure = assertThrows(IllegalStateException.class, control::keys);
            assertTrue(failure.getMessage().contains("is no longer running"), failure.getMessage());
        }
        engine.file.activityMs(Long.MAX_VALUE / 2);
        try (EngineControl control = EngineControl.connect(parent.resolve("a"), death, engine.offeredKeys, Host.REAL))
        {
            assertThrows(IllegalStateException.class, () -> control.addKey(newBytes()));
        }
        invoker.invoke();
        death.close();
    }

    @Test
    void shouldSurviveCorruptResponseBuffer() throws IOException
    {
        final FakeEngine engine = new FakeEngine(parent.resolve("a"));
        final AgentInvoker invoker = invoker(engine.agent);
        final UnsafeBuffer responses = new UnsafeBuffer(engine.file.responses());
        Seeded.run(300, random ->
        {
            final AgentInvoker corrupter = new AgentInvoker(errors::add, null, new StepAgent(() ->
            {
                for (int i = 0; i < 8; i++)
                {
                    final boolean isHead = random.nextBoolean();
                    responses.putInt(isHead ?
                        random.nextInt(64) : responses.capacity() - 128 + random.nextInt(24), random.nextInt());
                }
                invoker.invoke();
                if (random.nextInt(4) == 0)
                {
                    engine.file.activityMs(EngineFileDescriptor.ACTIVITY_CLOSED);
                }
            }));
            corrupter.start();
            try (EngineControl control = EngineControl.connect(parent.resolve("a"), corrupter))
            {
                assertEquals(1, control.keys().size());
            }
            catch (final IllegalStateException ex)
            {
                assertTrue(ex.getMessage().contains("is no longer running"), ex.getMessage());
            }
            corrupter.close();
            engine.file.activityMs(Long.MAX_VALUE / 2);
        });
        engine.errors.clear();

        responses.setMemory(0, responses.capacity(), (byte)0);
        try (EngineControl control = EngineControl.connect(parent.resolve("a"), invoker))
        {
            assertEquals("NONE", control.keys().get(0).algorithm());
        }
    }

    @Test
    void shouldSkipOverwrittenResponses() throws IOException
    {
        final FakeEngine engine = new FakeEngine(parent.resolve("a"));
        final AgentInvoker invoker = invoker(engine.agent);
        final BroadcastTransmitter others = new BroadcastTransmitter(engine.file.responses());
        final UnsafeBuffer response = new UnsafeBuffer(new byte[KeyringResponse.MAX_LENGTH]);
        response.putLong(0, -1);
        try (EngineControl control = EngineControl.connect(parent.resolve("a"), invoker))
        {
            for (int round = 0; round < 20; round++)
            {
                for (int i = 0; i < 40; i++)
                {
                    others.transmit(1 + i % 2, response, 0, response.capacity());
                }
                assertEquals(1, control.keys().size());
            }
        }
    }

    /** An agent that runs the given action in each duty cycle. */
    private record StepAgent(Runnable step) implements Agent
    {
        @Override
        public int doWork()
        {
            step.run();
            return 1;
        }

        @Override
        public String roleName()
        {
            return "step";
        }
    }

    /** An agent wrapper that counts duty cycles. */
    private record CountingAgent(Agent agent, int[] cycles) implements Agent
    {
        @Override
        public void onStart()
        {
            agent.onStart();
        }

        @Override
        public int doWork() throws Exception
        {
            final int work = agent.doWork();
            cycles[0]++;
            return work;
        }

        @Override
        public void onClose()
        {
            agent.onClose();
        }

        @Override
        public String roleName()
        {
            return agent.roleName();
        }
    }
}
