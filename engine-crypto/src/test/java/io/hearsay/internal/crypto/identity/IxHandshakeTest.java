package io.hearsay.internal.crypto.identity;

import io.hearsay.internal.crypto.keys.ClusterKey;
import org.junit.jupiter.api.Test;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/** The vector is that of Noise_IX_25519_ChaChaPoly_SHA256 in the test suite of Cacophony, which is public domain. */
class IxHandshakeTest
{
    private final byte[] prologue = hex("4a6f686e2047616c74");
    private final DhKeyPair initiator = key("e61ef9919cde45dd5f82166404bd08e38bceb5dfdfded0a34c8df7ed542214d1");
    private final DhKeyPair initiatorEphemeral =
        key("893e28b9dc6ca8d611ab664754b8ceb7bac5117349a4439a6b0569da977c464a");
    private final DhKeyPair responder = key("4a3acbfdb163dec651dfa3194dece676d437029c62a408b4c5ea9114246e4893");
    private final DhKeyPair responderEphemeral =
        key("bbdb4cdbd309f1a1f2e1456967fe288cadd6f712d65dc7b7793d5e63da6b375b");
    private final byte[] request =
        IxHandshake.request(initiatorEphemeral, initiator, hex("4c756477696720766f6e204d69736573"));
    private final byte[] responsePayload = hex("4d757272617920526f746862617264");

    @Test
    void shouldMatchPublishedVector() throws GeneralSecurityException
    {
        final IxHandshake.Result responded = respond(request);
        final IxHandshake.Result finished = finish(responded.data());

        assertArrayEquals(hex(
            "ca35def5ae56cec33dc2036731ab14896bc4c75dbb07a61f879f8e3afa4c79446bc3822a2aa7f4e6981d6538692b3cdf" +
            "3e6df9eea6ed269eb41d93c22757b75a4c756477696720766f6e204d69736573"), request);
        assertArrayEquals(hex(
            "95ebc60d2b1fa672c1f46a8aa265ef51bfe38e7ccb39ec5be34069f144808843db451ba0cc81ba55f01e5aeb04e3748f" +
            "337344ed2a494219a3fae8ef756f95054f06f10bbe3e8a27bdf263fc314e16c300bf822646c34d35641d9635ea993c46" +
            "94966ab721281c5093bc5d3831bf0a"), responded.data());
        assertArrayEquals(responsePayload, finished.data());
        assertArrayEquals(initiator.publicKey(), responded.remoteKey());
        assertArrayEquals(responder.publicKey(), finished.remoteKey());
        for (final ClusterKey key : List.of(finished.sendingKey(), responded.receivingKey()))
        {
            assertArrayEquals(
                hex("90a3ae2a6f1c0f3c2b7a81c5ddfb3a068376a18b9267745459497b"), encrypt(key, "462e20412e20486179656b"));
        }
        for (final ClusterKey key : List.of(responded.sendingKey(), finished.receivingKey()))
        {
            assertArrayEquals(
                hex("a54a54e469da6914ec8edeb1f2c1fc7434ab6a4834a0736b34fd9e"), encrypt(key, "4361726c204d656e676572"));
        }
    }

    @Test
    void shouldRejectResponseThatIsModifiedOrTruncated() throws GeneralSecurityException
    {
        final byte[] response = respond(request).data();
        for (int i = 0; i < response.length; i++)
        {
            final byte[] modified = response.clone();
            final byte[] truncated = Arrays.copyOf(response, i);
            modified[i] ^= 1;
            assertThrows(GeneralSecurityException.class, () -> finish(modified));
            assertThrows(GeneralSecurityException.class, () -> finish(truncated));
        }
    }

    @Test
    void shouldRejectLowOrderPointAndErasedKey() throws GeneralSecurityException
    {
        assertThrows(InvalidKeyException.class, () -> respond(new byte[IxHandshake.REQUEST_OVERHEAD]));

        final byte[] response = respond(request).data();
        initiatorEphemeral.close();
        assertThrows(InvalidKeyException.class, () -> finish(response));
    }

    private IxHandshake.Result respond(final byte[] message) throws GeneralSecurityException
    {
        return IxHandshake.respond(prologue, message, responderEphemeral, responder, responsePayload);
    }

    private IxHandshake.Result finish(final byte[] response) throws GeneralSecurityException
    {
        return IxHandshake.finish(prologue, request, initiatorEphemeral, initiator, response);
    }

    private static byte[] encrypt(final ClusterKey key, final String text) throws GeneralSecurityException
    {
        final Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
        cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key.bytes(), "ChaCha20"), new IvParameterSpec(new byte[12]));
        return cipher.doFinal(hex(text));
    }

    private static DhKeyPair key(final String text)
    {
        return new DhKeyPair(hex(text));
    }

    private static byte[] hex(final String text)
    {
        return HexFormat.of().parseHex(text);
    }
}
