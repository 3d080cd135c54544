package io.hearsay;

import java.util.List;

/**
 * An immutable snapshot of a node's ability to deliver and store data.
 *
 * @see Hearsay#health()
 */
public final class Health
{
    private final List<String> problems;

    Health(final List<String> problems)
    {
        this.problems = List.copyOf(problems);
    }

    /**
     * Returns whether the node can deliver and store data.
     *
     * @return true if there are no {@linkplain #problems() problems}.
     */
    public boolean isHealthy()
    {
        return problems.isEmpty();
    }

    /**
     * Describes each current problem for an operator. The wording may change between releases.
     *
     * @return an unmodifiable list, which is empty if the node is healthy.
     */
    public List<String> problems()
    {
        return problems;
    }

    @Override
    public String toString()
    {
        return isHealthy() ? "healthy" : "unhealthy: " + String.join("; ", problems);
    }
}
