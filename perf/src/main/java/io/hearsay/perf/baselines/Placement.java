package io.hearsay.perf.baselines;

import java.util.Arrays;

/**
 * Assigns benchmark work to threads. The <i>application</i> of a node offers and polls messages. The <i>engine</i>
 * performs the protocol work, and depends on the system:
 * <ul>
 * <li>For Hearsay, it is the node's agent.</li>
 * <li>For Aeron, it is a media driver and its client conductor. {@link #PUBLISHER_OTHERS} uses two drivers,
 * {@link #ALL} and {@link #APP_ENGINES} use one, and otherwise each node has its own driver.</li>
 * <li>For NIO, it is the socket reader. The application writes to the sockets directly.</li>
 * <li>JGroups uses internal threads, so the placement affects only its applications.</li>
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

    /** All applications share one thread, and each engine has a dedicated thread. */
    EACH("each"),

    /** All applications share one thread, and attach to engines that share a thread in another process. */
    ATTACHED("attached"),

    /** Each node runs in a separate process, in which its application and its engine share one thread. */
    PROCESS_EACH("process each");

    private final String label;

    Placement(final String label)
    {
        this.label = label;
    }

    /** Returns the name of this placement in command-line options and result tables. */
    public String label()
    {
        return label;
    }

    public static Placement named(final String label)
    {
        return Arrays.stream(values())
            .filter((placement) -> placement.label.equals(label))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(
                "Invalid option placement=" + label + ". Use one of " + Arrays.stream(values()).map(Placement::label)
                    .toList()));
    }
}
