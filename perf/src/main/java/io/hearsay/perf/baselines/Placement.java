package io.hearsay.perf.baselines;

/**
 * Assigns benchmark work to threads. The <i>application</i> of a node offers and polls messages. The <i>engine</i>
 * performs the protocol work, and depends on the system:
 * <ul>
 * <li>For Hearsay, it is the node's agent.</li>
 * <li>For Aeron, it is a media driver and its client conductor.</li>
 * <li>For NIO, it is the socket reader. The application writes to the sockets directly.</li>
 * </ul>
 */
public enum Placement
{
    /** All applications share one thread, and all engines share a second thread. */
    APP_ENGINES("app|engines"),

    /** All applications and engines share a single thread. */
    ALL("all"),

    /** The publishing nodes share one thread, and the other nodes share a second thread. */
    PUBLISHER_OTHERS("publisher|others"),

    /** All applications share one thread, and attach to engines that share a thread in another process. */
    ATTACHED("attached");

    private final String label;

    Placement(final String label)
    {
        this.label = label;
    }

    /** Returns the name of this placement in result tables. */
    public String label()
    {
        return label;
    }
}
