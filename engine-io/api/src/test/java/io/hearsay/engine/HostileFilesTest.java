package io.hearsay.engine;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.engine.EngineAgent;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.Mappings;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that an engine keeps serving a valid client while other clients' shared-memory files are corrupted.
 */
@Timeout(60)
class HostileFilesTest
{
    private static final int RING_LENGTH = 64 * 1024;

    @TempDir
    Path parent;

    private final List<Throwable> errors = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[64]);
    private GossipEngine engine;
    private AgentInvoker invoker;
    private GossipClient client;
    private long offered;
    private long received;

    @BeforeEach
    void start()
    {
        engine = GossipEngine.launch(TestEngines.context(parent.resolve("engine"))
            .externalAgent(true)
            .option(EngineOption.LOG_LENGTH.key(), "1m")
            .errorHandler(errors::add));
        invoker = new AgentInvoker(errors::add, null, engine.agent());
        invoker.start();
        client = GossipClient.attach(
            engine.directory(), new ClientContext().deliverLocal(true).topics(1).engineInvoker(invoker));
    }

    @AfterEach
    void stop() throws IOException
    {
        client.close();
        invoker.close();
        engine.close();
        assertFalse(Files.exists(parent.resolve("engine")));
        Mappings.assertNoMapping(parent);
    }

    private void step()
    {
        if (client.offer(message, 0, message.capacity(), 1) > 0)
        {
            offered++;
        }
        invoker.invoke();
        ((EngineAgent)engine.agent()).fileTasks().drain(); // The seed alone decides when a file is opened or deleted.
        received += client.poll(
            (payload, at, length, header) -> assertEquals(message.capacity(), length), 1_000);
    }

    private void command(final int typeId, final long clientId)
    {
        final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, clientId);
        try (EngineFile file = EngineFile.open(engine.directory()))
        {
            assertTrue(file.commands().write(typeId, command, 0, CommandDescriptor.LENGTH));
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldSurviveCorruptClientFiles()
    {
        Seeded.run(100, this::attachCorruptClient);

        final long[] target = {offered + 100};
        Await.until(
            () ->
            {
                step();
                return received >= target[0];
            },
            "messages after the corruption");
        assertEquals(1, engine.counter("clients"));
        final long corrupt =
            errors.stream().filter(error -> error.getMessage().contains("corrupt ring buffer")).count();
        final long rejected = engine.counter("clients-rejected") - corrupt;
        assertTrue(rejected > 10 && corrupt > 10, rejected + " rejected, " + corrupt + " corrupt");
        assertTrue(client.isConnected());
        for (final Throwable error : errors)
        {
            assertTrue(error.getMessage().contains("its file is unusable") ||
                error.getMessage().contains("corrupt ring buffer"), error.toString());
        }
    }

    private void attachCorruptClient(final SplittableRandom random)
    {
        final long id = 1_000_000 + random.nextInt(1 << 30);
        try (ClientFile file = ClientFile.create(
            engine.directory(), new ClientInfo(id, 1, RING_LENGTH, RING_LENGTH, random.nextInt(4), null)))
        {
            final boolean isBefore = random.nextBoolean();
            if (isBefore)
            {
                corruptFile(id, random, random.nextInt(4) == 0);
            }
            command(CommandDescriptor.ATTACH_TYPE_ID, id);
            for (int i = 0; i < 5; i++)
            {
                step();
                if (!isBefore)
                {
                    corruptFile(id, random, false);
                }
            }
            file.detach();
            Await.until(
                () ->
                {
                    step();
                    // Keep corrupting the file, because random bytes can resemble an open claim that delays the detach.
                    corruptFile(id, random, false);
                    return engine.counter("clients") == 1;
                },
                "client " + id + " to be removed");
            file.delete();
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private void corruptFile(final long id, final SplittableRandom random, final boolean isWhole)
    {
        final Path path = engine.directory().resolve(ClientFileDescriptor.fileName(id));
        if (!Files.exists(path))
        {
            return;
        }
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            final byte[] bytes = new byte[isWhole ? (int)file.length() : 1 << random.nextInt(14)];
            for (int i = 0; i < bytes.length; i++)
            {
                bytes[i] = (byte)random.nextInt();
            }
            file.seek(isWhole ? 0 : Math.min(offset(random), file.length() - bytes.length));
            file.write(bytes);
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private static long offset(final SplittableRandom random)
    {
        final int ring = ClientFileDescriptor.PUBLICATION_RING_OFFSET;
        return switch (random.nextInt(5))
        {
            case 0 -> random.nextInt(ring);
            case 1, 2 -> ring + 8 * random.nextInt(16);
            case 3 -> ring + RING_LENGTH + 8 * random.nextInt(96);
            default -> random.nextInt(3 * RING_LENGTH);
        };
    }

    @Test
    void shouldRestrictFilePermissionsToOwner() throws IOException
    {
        final Path directory = engine.directory();
        Posix.assertPermissions("rwx------", directory);
        try (var files = Files.list(directory))
        {
            final List<Path> all = files.toList();
            assertTrue(all.size() >= 3 && all.contains(directory.resolve("table.dat")), all.toString());
            for (final Path file : all)
            {
                Posix.assertPermissions("rw-------", file);
            }
        }
    }
}
