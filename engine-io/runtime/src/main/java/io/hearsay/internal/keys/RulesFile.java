package io.hearsay.internal.keys;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.authorization.Rules;

/**
 * The contents of a valid authorization file.
 *
 * @param text the text from which the rules were parsed, which the engine passes to its clients.
 */
record RulesFile(String text, Rules rules)
{
    /**
     * Reads and parses a file.
     *
     * @throws IOException if the file is unusable. The message names the file, the line and the remedy.
     */
    static RulesFile read(final Path file) throws IOException
    {
        try (InputStream in = Files.newInputStream(file))
        {
            final byte[] bytes = in.readNBytes(Rules.MAX_LENGTH + 1);
            if (bytes.length > Rules.MAX_LENGTH)
            {
                throw new IllegalArgumentException("it is longer than 1 MiB. Use patterns to shorten it.");
            }
            final String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return new RulesFile(text, Rules.parse(text));
        }
        catch (final CharacterCodingException ex)
        {
            throw new IOException("Cannot use " + file + ": it is not valid UTF-8. Convert it.", ex);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IOException("Cannot use " + file + ": " + ex.getMessage(), ex);
        }
    }
}
