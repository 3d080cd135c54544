package io.hearsay.internal.sim.check;

import io.hearsay.GapCause;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that a subscriber receives each message after its start position exactly once and in publisher order. A
 * missing message is allowed only if the subscriber is notified of the gap.
 */
record DeliveryChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        for (final Subscriber subscriber : history.subscribers())
        {
            checkDeliveries(subscriber);
            for (final StreamView stream : StreamView.of(history, subscriber))
            {
                stream.firstSilentLoss(stream::hasStartedBefore)
                    .ifPresent(message -> report(Rule.SILENT_LOSS, subscriber, message, "got no gap either"));
            }
            // Only observers get SLOW_CONSUMER gaps. They cause no back pressure, so any burst can overtake them.
            subscriber.gaps().stream()
                .filter(gap -> gap.cause() != GapCause.SLOW_CONSUMER)
                .filter(gap -> !history.isDisrupted(gap.timeNs(), gap.timeNs()))
                .findFirst()
                .ifPresent(gap -> report(Rule.NEEDLESS_GAP, subscriber, null, "got " + gap + " without a fault"));
        }
    }

    private void checkDeliveries(final Subscriber subscriber)
    {
        final Set<Operation> seen = new HashSet<>();
        final Map<Long, Operation> lastByNodeId = new HashMap<>();
        for (final Subscriber.Delivery delivery : subscriber.events(Subscriber.Delivery.class))
        {
            final Operation message = delivery.message();
            final Operation last = lastByNodeId.put(delivery.nodeId(), message);
            if (message == null)
            {
                report(Rule.CORRUPT_MESSAGE, subscriber, null, "got a payload that was not published: " + delivery);
            }
            else if (!seen.add(message))
            {
                report(Rule.DUPLICATE_MESSAGE, subscriber, message, "again at " + History.format(delivery.timeNs()));
            }
            else if (subscriber.isOrdered() && last != null && last.id() > message.id())
            {
                report(Rule.REORDERED_MESSAGE, subscriber, message, "got it after " + last);
            }
        }
    }

    private void report(final Rule rule, final Subscriber subscriber, final Operation message, final String detail)
    {
        report.accept(new Violation(rule, subscriber.node(), message, subscriber + " " + detail));
    }
}
