package io.hearsay.internal.sim.check;

/**
 * A breach of a guarantee.
 *
 * @param rule the rule that was broken.
 * @param node the node that observed the breach or was affected by it.
 * @param operation the affected operation, or null.
 * @param detail a description of the evidence.
 */
public record Violation(Rule rule, NodeHistory node, Operation operation, String detail)
{
    @Override
    public String toString()
    {
        return rule + " at " + node + ": " + (operation == null ? "" : operation + " ") + detail;
    }
}
