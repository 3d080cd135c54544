package io.hearsay.internal.keys;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.broadcast.BroadcastBufferDescriptor;
import org.agrona.concurrent.broadcast.BroadcastReceiver;
import org.agrona.concurrent.broadcast.CopyBroadcastReceiver;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Fuzzes keyring commands. Each command with a complete header must receive one response, and the keyring must always
 * have exactly one sending entry. An input is a sequence of commands, each preceded by a length byte. The last command
 * is also decoded as a response. Commands that read files are skipped.
 */
class KeyringCommandsFuzzer
{
    private static final int MAX_COMMANDS = 40;
    private static final UnsafeBuffer BUFFER = new UnsafeBuffer(
        ByteBuffer.allocateDirect(64 * 1024 + BroadcastBufferDescriptor.TRAILER_LENGTH));

    private int responseCount;

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldExecuteOrRejectAnyCommand(final byte[] input)
    {
        final List<Throwable> errors = new ArrayList<>();
        BUFFER.setMemory(0, BUFFER.capacity(), (byte)0);
        final Keyring keyring =
            new ClusterProtection().key(ClusterKey.take(new byte[ClusterKey.LENGTH])).build();
        final KeyringCommands commands = new KeyringCommands(
            keyring, new InitialKeys("", Map.of()), BUFFER, errors::add);
        final CopyBroadcastReceiver receiver =
            new CopyBroadcastReceiver(new BroadcastReceiver(BUFFER), KeyringResponse.MAX_LENGTH);
        responseCount = 0;
        int expected = 0;
        int tooShort = 0;
        final FuzzBytes bytes = new FuzzBytes(input);
        byte[] last = new byte[0];
        for (int i = 0; i < MAX_COMMANDS && !bytes.isEmpty(); i++)
        {
            last = bytes.next(bytes.nextByte());
            if (readsFile(last))
            {
                continue;
            }
            commands.onCommand(new UnsafeBuffer(last), 0, last.length);
            assertEquals(0, commands.doWork());
            tooShort += last.length < KeyringCommandDescriptor.TEXT_OFFSET ? 1 : 0;
            expected += last.length < KeyringCommandDescriptor.TEXT_OFFSET ? 0 : 1;
            receiver.receive((typeId, buffer, offset, length) ->
                onResponse(KeyringResponse.decode(buffer, offset, length)));
            assertEquals(expected, responseCount, "a command received no response");
            check(keyring);
        }
        assertEquals(tooShort, errors.size());
        commands.close();
        keyring.close();
        decode(last);
    }

    private static boolean readsFile(final byte[] command)
    {
        if (command.length < KeyringCommandDescriptor.TEXT_OFFSET)
        {
            return false;
        }

        final int number = new UnsafeBuffer(command).getInt(KeyringCommandDescriptor.OPERATION_OFFSET);
        for (final KeyringOperation operation : KeyringOperation.values())
        {
            if (operation.number() == number)
            {
                return operation.readsFiles();
            }
        }

        return false;
    }

    private void onResponse(final KeyringResponse response)
    {
        assertNotNull(response, "the engine's response is malformed");
        assertTrue(response.error() == null ? !response.entries().isEmpty() : !response.error().isEmpty());
        responseCount++;
    }

    private static void check(final Keyring keyring)
    {
        int sending = 0;
        for (final KeyringEntry entry : keyring.entries())
        {
            sending += entry.isSending() ? 1 : 0;
            assertFalse(entry.algorithm() == Algorithm.NONE);
        }
        assertEquals(1, sending);
    }

    private static void decode(final byte[] bytes)
    {
        final KeyringResponse response = KeyringResponse.decode(new UnsafeBuffer(bytes), 0, bytes.length);
        assertTrue(response == null || response.error() != null || !response.entries().isEmpty());
    }

    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        seeds.add(new byte[0]);
        final UnsafeBuffer command = new UnsafeBuffer(new byte[256]);
        final ByteBuffer all = ByteBuffer.allocate(8_192);
        for (final KeyringOperation operation : KeyringOperation.values())
        {
            for (final String text : new String[]{"", "AES-256-GCM", "CHACHA20-POLY1305", "NONE", "0000abcd", "\u20ac"})
            {
                final int length = KeyringCommandDescriptor.encode(command, 7, operation, text);
                final byte[] seed = new byte[1 + length];
                seed[0] = (byte)length;
                command.getBytes(0, seed, 1, length);
                seeds.add(seed);
                all.put(seed);
            }
        }
        seeds.add(java.util.Arrays.copyOf(all.array(), all.position()));
        final UnsafeBuffer response = new UnsafeBuffer(new byte[KeyringResponse.MAX_LENGTH]);
        final int length = KeyringResponse.encode(
            response, 7, List.of(new KeyringEntry(5, Algorithm.AES_256_OCB, true, 6, Long.MIN_VALUE)));
        final byte[] entry = new byte[1 + length];
        entry[0] = (byte)length;
        response.getBytes(0, entry, 1, length);
        seeds.add(entry);
        seeds.add("\u0005short".getBytes(StandardCharsets.US_ASCII));
        return seeds;
    }
}
