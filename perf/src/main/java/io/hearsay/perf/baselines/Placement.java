package io.hearsay.perf.baselines;

import java.util.Arrays;

/**
 * Which thread does what. An <i>application</i> offers and polls, as an embedding service does; an <i>engine</i> is the
 * work of a node itself:
 * <ul>
 * <li>Hearsay: the node's agent;</li>
 * <li>Aeron: a media driver with the conductor of its client. One serves all nodes, except for
 * {@link #PUBLISHER_OTHERS} (one for the publishers, one for the others), {@link #EACH} and {@link #PROCESS_EACH} (one
 * per node);</li>
 * <li>NIO: a receiver, which reads its socket and counts. The publisher's application writes to the sockets
 * itself;</li>
 * <li>JGroups and scalecube have threads of their own: only their offers are placed.</li>
 * </ul>
 */
public enum Placement
{
    /** One thread for all applications, one for all engines. */
    APP_ENGINES("app|engines"),

    /** One thread for everything. */
    ALL("all"),

    /** One thread for the publishing nodes with their applications, one for all other nodes with theirs. */
    PUBLISHER_OTHERS("publisher|others"),

    /** One thread for all applications, and one per engine. */
    EACH("each"),

    /** A process per node, with one thread for its application and its engine. */
    PROCESS_EACH("process each");

    private final String label;

    Placement(final String label)
    {
        this.label = label;
    }

    /** The name in options and results. */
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
                "placement=" + label + ": use one of " + Arrays.stream(values()).map(Placement::label).toList()));
    }
}
