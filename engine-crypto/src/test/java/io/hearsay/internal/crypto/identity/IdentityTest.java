package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.util.HexFormat;

import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

class IdentityTest
{
    @TempDir
    Path directory;

    /** Uses the test vector of RFC 7748 §6.1. */
    @Test
    void shouldMatchRfcTestVector() throws InvalidKeyException
    {
        final Identity alice = new Identity(hex("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"));
        final Identity bob = new Identity(hex("5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb"));

        assertArrayEquals(
            hex("de9edb7d7b7dc1b4d35b61c2ece435373f8343c85b78674dadfc7e146f882b4f"), bob.publicKey());
        final byte[] secret = hex("4a5d9d5ba4ce2de1728e3bf480350f25e07e21c947d19e3376f09b3c1e161742");
        assertArrayEquals(secret, alice.agree(bob.publicKey()));
        assertArrayEquals(secret, bob.agree(alice.publicKey()));
    }

    @Test
    void shouldReadKeyFileWithoutLeakingIt() throws IOException
    {
        final Path file = directory.resolve("node.key");
        KeyFile.generate(file);
        final String secret = Files.readString(file).strip();

        final Identity identity = Identity.read(file);

        assertArrayEquals(new Identity(hex(secret)).publicKey(), identity.publicKey());
        assertEquals("Identity[" + TrustList.format(identity.publicKey()) + "]", identity.toString());
        assertFalse(identity.toString().contains(secret.substring(0, 8)));
        identity.close();
        assertThrows(IllegalStateException.class, () -> identity.agree(identity.publicKey()));
    }

    private static byte[] hex(final String digits)
    {
        return HexFormat.of().parseHex(digits);
    }
}
