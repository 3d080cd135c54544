package io.hearsay.system.check;

/** The request topics, and the text that a failed request on each topic must report. */
public enum Responder
{
    ECHO(null),
    THROWING("injected failure"),
    RETURNING_NOTHING("null"),
    UNREGISTERED("no responder");

    private final String reason;

    Responder(final String reason)
    {
        this.reason = reason;
    }

    /** Returns the expected failure text in lower case, or null if requests on this topic should succeed. */
    public String reason()
    {
        return reason;
    }

    /** Returns true if a workload threw the exception. Its type varies on purpose, so the workload marks it. */
    static boolean isInjected(final Throwable error)
    {
        return THROWING.reason.equals(error.getMessage());
    }
}
