package io.hearsay.system.check;

/**
 * A breach of a guarantee.
 *
 * @param rule the rule that was broken.
 * @param node the node that observed the breach or was affected by it.
 * @param peer the other node that was involved, or the node itself.
 * @param operation the affected operation, or null.
 * @param period the time in which the breach arose.
 * @param detail a description of the evidence.
 */
public record Violation(
    Rule rule, NodeHistory node, NodeHistory peer, Operation operation, Interval period, String detail)
{
    Violation(final Rule rule, final NodeHistory node, final Operation operation, final String detail)
    {
        this(
            rule, node, operation == null ? node : operation.node(), operation,
            operation == null ? Interval.ALWAYS : operation.period(), detail);
    }

    @Override
    public String toString()
    {
        return rule + " at " + node + ": " + (operation == null ? "" : operation + " ") + detail;
    }
}
