package io.hearsay.internal.shm;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Posix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DoorbellLinkTest
{
    @TempDir
    Path directory;

    @Test
    void shouldPollIfTheEngineHasNoSocket()
    {
        try (DoorbellLink link = new DoorbellLink(directory, null))
        {
            assertFalse(link.isAvailable() || link.listen() || link.isDisconnected());
        }
    }

    @Test
    void shouldRecognizeTheSocketOfADeadEngine() throws IOException
    {
        listen().close();

        try (DoorbellLink link = new DoorbellLink(directory, null))
        {
            assertTrue(link.isDisconnected());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNoticeThatTheEngineHasClosedTheSocket(final boolean isListening) throws IOException
    {
        try (ServerSocketChannel server = listen(); DoorbellLink link = new DoorbellLink(directory, null))
        {
            final AtomicBoolean isNotified = new AtomicBoolean();
            link.handler(() -> isNotified.set(link.isDisconnected()));
            try (SocketChannel engine = server.accept())
            {
                assertTrue(!isListening || link.listen());
                link.probe();
                assertFalse(link.isDisconnected());
                engine.write(ByteBuffer.allocate(3));
            }

            link.probe();
            Await.until(isListening ? isNotified::get : link::isDisconnected, "the disconnection");
        }
    }

    @Test
    void shouldCheckForTheEndOfTheEngineWhileTheReadingThreadIsDelayed() throws IOException
    {
        final Semaphore delay = new Semaphore(0);
        final List<Thread> callers = new CopyOnWriteArrayList<>();
        try (ServerSocketChannel server = listen(); DoorbellLink link = new DoorbellLink(directory, null))
        {
            link.handler(() ->
            {
                callers.add(Thread.currentThread());
                delay.acquireUninterruptibly();
            });
            try (SocketChannel engine = server.accept())
            {
                assertTrue(link.listen());
                Await.until(() -> callers.size() == 1, "the reading thread");
                engine.write(ByteBuffer.allocate(1));
                assertFalse(link.checkDisconnected());
                delay.release();
                Await.until(() -> callers.size() == 2, "the wake-up that the check has read");
                engine.write(ByteBuffer.allocate(200));
            }

            assertTrue(link.checkDisconnected());
            assertFalse(callers.contains(Thread.currentThread()));
        }
        finally
        {
            delay.release(2);
        }
    }

    private ServerSocketChannel listen() throws IOException
    {
        Posix.assumeDomainSockets();
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            .bind(UnixDomainSocketAddress.of(directory.resolve(EngineFileDescriptor.SOCKET_NAME)));
    }
}
