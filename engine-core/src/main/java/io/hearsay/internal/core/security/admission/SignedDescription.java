package io.hearsay.internal.core.security.admission;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.wire.MemberEntry;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * The description in a member record of a cluster with certificates. Its first line contains the member's identity, and
 * its second line contains the member's signature of the node ID, the version and the remaining bytes.
 *
 * @param signed the data that the signature covers.
 */
record SignedDescription(String identity, byte[] signed, byte[] signature)
{
    private static final Pattern HEADER = Pattern.compile(
        MemberEntry.IDENTITY + "=([!-~]{1,255})\n" + MemberEntry.SIGNATURE + "=([A-Za-z0-9+/]{86}==)\n");

    /** Signs on the calling thread, because a node's record must precede its messages and rarely changes. */
    static byte[] encode(final Credentials credentials, final long id, final long version, final MemberEntry entry)
    {
        final byte[] content = entry
            .with(MemberEntry.EXPIRES, Long.toString(credentials.expiryMs()))
            .with(MemberEntry.CRL, credentials.crlNumbers()).value();
        final byte[] signature = new byte[OriginAuthenticator.SIGNATURE_LENGTH];
        credentials.signer(id).sign(signedData(id, version, content, 0), signature);
        final byte[] header = (MemberEntry.IDENTITY + "=" + credentials.identity(id) + "\n" +
            MemberEntry.SIGNATURE + "=" + Base64.getEncoder().encodeToString(signature) + "\n").getBytes(US_ASCII);

        return ByteBuffer.allocate(header.length + content.length).put(header).put(content).array();
    }

    /** Returns the parts of a description, or null if it is malformed or repeats the identity with another value. */
    static SignedDescription decode(final long id, final long version, final byte[] description)
    {
        final Matcher header = HEADER.matcher(new String(description, StandardCharsets.ISO_8859_1));
        if (!header.lookingAt() || !header.group(1).equals(identityIn(description)))
        {
            return null;
        }

        return new SignedDescription(
            header.group(1), signedData(id, version, description, header.end()),
            Base64.getDecoder().decode(header.group(2)));
    }

    /** Returns the identity that applications would see for a description. */
    static String identityIn(final byte[] description)
    {
        return MemberEntry.read(new UnsafeBuffer(description), 0, description.length).get(MemberEntry.IDENTITY);
    }

    private static byte[] signedData(final long id, final long version, final byte[] bytes, final int offset)
    {
        return ByteBuffer.allocate(Byte.BYTES + 2 * Long.BYTES + bytes.length - offset)
            .put(OriginAuthenticator.RECORD_CONTEXT).putLong(id).putLong(version)
            .put(bytes, offset, bytes.length - offset).array();
    }
}
