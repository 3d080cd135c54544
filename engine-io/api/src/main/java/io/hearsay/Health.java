package io.hearsay;

import java.util.List;

/**
 * An immutable snapshot of a node's ability to deliver and store data.
 *
 * @see Hearsay#health()
 */
public interface Health
{
    /**
     * Returns whether the node can deliver and store data.
     *
     * @return true if there are no {@linkplain #problems() problems}.
     */
    default boolean isHealthy()
    {
        return problems().isEmpty();
    }

    /**
     * Describes each current problem for an operator. The wording may change between releases.
     *
     * @return an unmodifiable list, which is empty if the node is healthy.
     */
    List<String> problems();

    /**
     * Describes each condition that needs attention, but does not make the node unhealthy or unready. For example, a
     * node that has never reached a member names the silent addresses. The wording may change between releases.
     *
     * @return an unmodifiable list, which is usually empty.
     */
    default List<String> notices()
    {
        return List.of();
    }
}
