package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.protection.Keyring;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.shm.EngineFileDescriptor;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Changes a key file in virtual time. */
@Tag("ci")
class KeyRotationTest
{
    private static final String OLD = "1".repeat(64) + "\n";
    private static final String NEW = "2".repeat(64) + "\n";
    private static final String UNKNOWN = "3".repeat(64) + "\n";

    private final List<Throwable> errors = new ArrayList<>();
    private final UnsafeBuffer table =
        new UnsafeBuffer(ByteBuffer.allocateDirect(EngineFileDescriptor.KEY_TABLE_LENGTH));
    private Path file;
    private Keyring keyring;
    private KeyRotation rotation;
    private long nowNs;
    private final Conditions conditions = new Conditions(errors::add, () -> nowNs, () -> 0);

    @BeforeEach
    void createFile(@TempDir final Path directory) throws IOException
    {
        file = directory.resolve("cluster.key");
        KeyFile.generate(file);
    }

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(rotation, keyring);
    }

    @Test
    void shouldKeepKeysAndReportOnceWhileFileIsUnusable() throws IOException
    {
        start(KeySource.keyFile(file), OLD);
        change(OLD + NEW);
        final List<KeyringEntry> before = keyring.entries();

        for (final String text : List.of(
            "", "text", UNKNOWN, NEW.substring(0, 30), NEW + OLD.substring(0, 30), OLD.repeat(9)))
        {
            change(text);
            assertEquals(before, keyring.entries());
            assertReported(text.equals(UNKNOWN) ? "is used for sending" : file.toString());
        }
        Files.delete(file);
        run();
        assertEquals(before, keyring.entries());
        assertReported("does not exist");

        KeyFile.generate(file);
        change(NEW + OLD);
        assertEquals(List.of(false, true), sending());
        assertEquals(List.of(), conditions.rows());
        assertEquals(List.of(), errors);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldFollowRotationThatSkipsStep(final int skipped) throws IOException
    {
        start(KeySource.keyFile(file), OLD);
        // The last step begins the next rotation.
        final List<String> steps = new ArrayList<>(List.of(OLD + NEW, NEW + OLD, NEW, NEW + UNKNOWN));
        steps.remove(skipped);
        for (final String step : steps)
        {
            change(step);
            assertKeyringMatchesFile();
        }
    }

    @Test
    void shouldRecoverFromFileThatEndedAfterFirstKey() throws IOException
    {
        start(KeySource.keyFile(file), OLD);
        change(OLD + NEW);
        change(NEW);
        change(NEW + OLD);
        assertKeyringMatchesFile();
    }

    @Test
    void shouldRotatePassphrase() throws IOException
    {
        start(KeySource.passphraseFile(file), "the old passphrase");
        change("eleven char");
        assertReported("fewer than 12 characters");

        change("passphrase=\"the new passphrase\"\r\n\npassphrase=\"the old passphrase\"\n");
        assertEquals(List.of(false, true), sending());
        change("the new passphrase");
        assertEquals(List.of(true), sending());
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldShowGuessablePassphraseUntilItIsRemoved() throws IOException
    {
        start(KeySource.passphraseFile(file), "the old passphrase");
        change("passphrase=\"the old passphrase\"\npassphrase=\"aaaaaaaaaaaa\"\n");
        assertEquals(List.of("GUESSABLE_PASSPHRASE"), conditions.rows().stream().map(Condition::code).toList());

        change("the old passphrase");
        assertEquals(List.of(), conditions.rows());
    }

    @Test
    void shouldRestoreVerdictWhenUnchangedPassphraseIsReadableAgain() throws IOException
    {
        start(KeySource.passphraseFile(file), "the old passphrase");
        for (final String text : List.of("the old passphrase", "the new passphrase", "the old passphrase"))
        {
            change(text);
            assertEquals(text.contains("new"), rotation.isRefused());
            change("");
            assertTrue(rotation.isRefused());
            change(text);
            assertEquals(text.contains("new"), rotation.isRefused());
        }
    }

    @Test
    void shouldNotAcceptAddedTextOnReload() throws IOException
    {
        start(KeySource.passphraseFile(file), "the old passphrase");
        final List<KeyringEntry> before = keyring.entries();

        change("# Ansible managed\nthe old passphrase");
        assertEquals(before, keyring.entries());
        assertEquals(List.of(), errors);

        change("Managed by Puppet\nthe old passphrase");
        assertEquals(before, keyring.entries());
        assertReported("Line 2 is ambiguous");
    }

    @Test
    void shouldDeriveKeysOnlyWhenPassphrasesChange() throws IOException
    {
        Files.writeString(file, "the old passphrase");
        final KeyFiles files = new KeyFiles(List.of(KeySource.passphraseFile(file)), "prod");
        files.read();

        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        assertEquals(0, derivedKeyCount(files));

        final Path target = file.resolveSibling("target");
        KeyFile.generate(target);
        Files.delete(file);
        assertEquals(0, derivedKeyCount(files));
        Posix.symlink(file, Files.writeString(target, "# Version 2\nthe old passphrase\n"));
        assertEquals(0, derivedKeyCount(files));

        Files.writeString(file, "the new passphrase");
        assertEquals(1, derivedKeyCount(files));
        assertEquals(List.of(), errors);
    }

    private int derivedKeyCount(final KeyFiles files)
    {
        final List<Object> keys = new ArrayList<>();
        files.poll(++nowNs, keys::addAll, errors::add);
        files.poll(++nowNs, keys::addAll, errors::add);
        return keys.size();
    }

    private void start(final KeySource source, final String text) throws IOException
    {
        Files.writeString(file, text);
        final KeyFiles files = new KeyFiles(List.of(source), "prod");
        keyring = new ClusterProtection().clusterName("prod").key(files.read().get(0)).build();
        rotation = new KeyRotation(keyring, files, table, conditions);
    }

    private void change(final String text) throws IOException
    {
        Files.writeString(file, text);
        Files.setLastModifiedTime(file, FileTime.from(nowNs, TimeUnit.NANOSECONDS));
        run();
    }

    private void run()
    {
        for (int second = 0; second < 20; second++)
        {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            rotation.poll(nowNs);
            rotation.onHeartbeat(false);
        }
        assertEquals(keyring.entries(), new KeyTable(table).entries());
    }

    private void assertKeyringMatchesFile() throws IOException
    {
        final List<ClusterKey> keys = KeySource.keyFile(file).read("prod");
        assertEquals(
            keys.stream().collect(Collectors.toMap(ClusterKey::id, key -> key == keys.get(0))),
            keyring.entries().stream().collect(Collectors.toMap(KeyringEntry::keyId, KeyringEntry::isSending)));
        assertEquals(List.of(), errors);
    }

    private List<Boolean> sending()
    {
        return keyring.entries().stream().map(KeyringEntry::isSending).toList();
    }

    private void assertReported(final String part)
    {
        assertTrue(rotation.isRefused());
        assertEquals(1, errors.size(), errors.toString());
        final String message = errors.remove(0).getMessage();
        assertTrue(message.contains(part) && message.contains("current keys remain in use"), message);
        assertFalse(message.contains(NEW.substring(0, 20)), message);
    }
}
