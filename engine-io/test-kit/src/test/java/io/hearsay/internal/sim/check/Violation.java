package io.hearsay.internal.sim.check;

/**
 * A breach of a guarantee.
 *
 * @param rule      that was broken.
 * @param node      that observed the breach or was affected by it.
 * @param operation that was affected, or null.
 * @param detail    the evidence.
 */
public record Violation(Rule rule, NodeHistory node, Operation operation, String detail)
{
    @Override
    public String toString()
    {
        return rule + " at " + node + ": " + (operation == null ? "" : operation + " ") + detail;
    }
}
