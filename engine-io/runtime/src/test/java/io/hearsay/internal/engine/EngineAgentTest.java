package io.hearsay.internal.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.Mappings;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

class EngineAgentTest
{
    @TempDir
    Path parent;

    @Test
    void shouldReleaseResourcesWhenProtocolFailsToClose() throws IOException
    {
        final Path directory = parent.resolve("engine");
        final FakeEngine engine = new FakeEngine(directory);
        final Error fault = new AssertionError("the protocol fails to close");
        engine.closeFault = fault;
        engine.agent.onClose();

        assertEquals(List.of(fault), engine.errors);
        assertFalse(Files.exists(directory));
        Mappings.assertNoMapping(parent);
        assertEquals(0, engine.agent.released().getCount());
        new FakeEngine(directory).agent.onClose();
    }

    @Test
    void shouldStopDutyCyclesAfterError() throws IOException
    {
        final FakeEngine engine = new FakeEngine(parent.resolve("engine"));
        engine.hasLeft = false;
        engine.cycleFault = new OutOfMemoryError("Java heap space");
        assertThrows(OutOfMemoryError.class, engine.agent::doWork);
        engine.agent.onClose();

        assertEquals(1, engine.cycleCount);
        assertEquals(0, engine.agent.released().getCount());
    }

    @Test
    void shouldRejectClientDuringShutdown() throws Exception
    {
        final Path directory = parent.resolve("engine");
        final FakeEngine engine = new FakeEngine(directory);
        engine.hasLeft = false;
        engine.maxClients = 0;
        engine.agent.requestClose();
        try (ClientFile client = ClientFile.create(directory, new ClientInfo(7, 1, 64 * 1024, 64 * 1024, 0, null)))
        {
            final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);
            command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, 7);
            engine.file.commands().write(CommandDescriptor.ATTACH_TYPE_ID, command, 0, CommandDescriptor.LENGTH);
            engine.agent.doWork();

            assertEquals(ClientFileDescriptor.REJECTED_CLOSING, client.reason());
        }
        engine.hasLeft = true;
        engine.agent.onClose();
    }
}
