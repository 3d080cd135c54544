package io.hearsay.internal.status;

/**
 * An entry in the engine's error log, which stores each distinct error once with its number of occurrences. Times are
 * in epoch milliseconds, and the text includes the stack trace.
 */
public record ErrorEntry(int count, long firstMs, long lastMs, String text)
{
    /**
     * Returns the first line of the error, which contains the exception type and message. The unauthenticated status
     * page shows this line, so text that can contain secrets belongs in the later lines.
     */
    public String summary()
    {
        return text.lines().findFirst().orElse("");
    }
}
