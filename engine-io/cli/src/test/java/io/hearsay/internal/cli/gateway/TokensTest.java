package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.cli.gateway.Tokens.Access;
import io.hearsay.internal.core.testing.TestCa;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

class TokensTest
{
    private static final String OLD = "old-0123456789abcdef";
    private static final String NEW = "new+0123456789abcdef==";

    @TempDir
    Path directory;

    private final List<Throwable> errors = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"@", "@\n", "\ufeff@\r\n", "# The worker\n\n  @ \t\n", "#" + NEW + "\n@"})
    void shouldReadFilesAsEditorsSaveThem(final String layout) throws IOException
    {
        final Tokens tokens = new Tokens(write("token", layout.replace("@", OLD)), null);

        assertEquals(Access.WRITE, tokens.access(OLD));
        assertEquals(Access.NONE, tokens.access(""));
        assertEquals(Access.NONE, tokens.access(OLD.substring(1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "secret", "\"secret-0123456789abcdef\"", "Bearer secret-0123456789abcdef"})
    void shouldRefuseFileWithoutAValidTokenAndNotQuoteIt(final String contents)
    {
        final Path file = write("token", contents);

        assertFalse(assertThrows(IOException.class, () -> new Tokens(file, null)).getMessage().contains("secret"));
    }

    @Test
    void shouldGiveATokenInBothFilesOnlyReadAccess() throws IOException
    {
        assertEquals(Access.READ, new Tokens(write("token", OLD), write("read-token", OLD)).access(OLD));
    }

    @Test
    void shouldKeepTokensWhileTheFileIsRewrittenAndRevokeThemIfItStaysUnusable() throws IOException
    {
        final Tokens tokens = new Tokens(write("token", OLD), null);
        for (final String contents : List.of("", OLD + "\n" + NEW, OLD + "\n" + NEW))
        {
            write("token", contents);
            tokens.poll(errors::add);
            assertEquals(Access.WRITE, tokens.access(OLD));
        }
        assertEquals(Access.WRITE, tokens.access(NEW));
        assertEquals(List.of(), errors);

        Files.delete(directory.resolve("token"));
        for (int i = 0; i < 3; i++)
        {
            tokens.poll(errors::add);
        }
        assertEquals(Access.NONE, tokens.access(OLD));
        assertEquals(1, errors.size());
    }

    private Path write(final String name, final String contents)
    {
        TestCa.write(directory.resolve(name), contents);
        return directory.resolve(name);
    }
}
