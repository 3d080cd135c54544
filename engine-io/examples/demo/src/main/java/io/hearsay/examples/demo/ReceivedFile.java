package io.hearsay.examples.demo;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * One node's copy of the text file that the demo broadcasts. The copy is rebuilt from messages of the form
 * <code>lineNumber:text</code>. Thread-safe.
 */
final class ReceivedFile
{
    /**
     * The lines of the file that arrived out of order, keyed by line number. A line stays in this map until all earlier
     * lines have arrived.
     */
    private final Map<Integer, String> earlyLines = new HashMap<>();
    private final MessageDigest digest = DemoInput.newDigest();
    private int lineCount;
    private int duplicateCount;

    synchronized void add(final String message)
    {
        final int colon = message.indexOf(':');
        final int number = Integer.parseInt(message, 0, colon, 10);
        if (number < lineCount || earlyLines.put(number, message.substring(colon + 1)) != null)
        {
            duplicateCount++;
        }
        while (earlyLines.containsKey(lineCount))
        {
            digest.update(earlyLines.remove(lineCount++).getBytes(ISO_8859_1));
        }
    }

    /** Returns the number of consecutive lines that have been received, counting from the start of the file. */
    synchronized int lineCount()
    {
        return lineCount;
    }

    /**
     * Returns the SHA-256 hash of the received file. Throws if the hash differs from the expected hash, or if any line
     * of the file was received twice.
     */
    synchronized String verify(final String node, final String expectedSha256)
    {
        final String sha256 = HexFormat.of().formatHex(digest.digest());
        if (duplicateCount > 0 || !sha256.equals(expectedSha256))
        {
            throw new DemoFailure(node + " received " + duplicateCount + " duplicates and content with SHA-256 " +
                sha256 + ", expected " + expectedSha256);
        }
        return sha256;
    }
}
