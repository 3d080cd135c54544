package io.hearsay.perf.rig;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Serializes objects to compressed Base64 text for transfer between benchmark processes. The delivery bitmap of ten
 * million messages compresses to about 2 kB.
 */
final class TextCodec
{
    private TextCodec()
    {
    }

    static String encode(final Serializable value)
    {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(new DeflaterOutputStream(bytes)))
        {
            out.writeObject(value);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    static <T> T decode(final Class<T> type, final String text)
    {
        try (ObjectInputStream in = new ObjectInputStream(
            new InflaterInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))))
        {
            return type.cast(in.readObject());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        catch (final ClassNotFoundException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
