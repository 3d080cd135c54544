package io.hearsay.system.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that a subscriber receives each message after its start position exactly once, in the order of its publisher
 * and topic. A missing message is allowed only if the subscriber is notified of the gap.
 * <p>
 * No message may be corrupt or unauthorized. A gap notification must lie between the messages before and after each
 * loss.
 */
record DeliveryChecker(History history, Consumer<Violation> report)
{
    void check()
    {
        history.nodes.forEach(node -> node.unauthorizedDeliveries.stream().limit(1).forEach(timeNs -> report.accept(
            new Violation(Rule.UNAUTHORIZED_DELIVERY, node, null, "received a message at " + History.format(timeNs)))));
        for (final Subscriber subscriber : history.subscribers())
        {
            checkDeliveries(subscriber);
            history.streamsOf(subscriber).forEach(stream -> stream.silentLosses(stream::hasStartedBefore)
                .forEach(message -> report(Rule.SILENT_LOSS, subscriber, message, "got no gap either")));
        }
    }

    void checkDeliveries(final Subscriber subscriber)
    {
        final Set<Operation> seen = new HashSet<>();
        final Map<List<Object>, Operation> lastByFlow = new HashMap<>();
        for (final Subscriber.Delivery delivery : subscriber.events(Subscriber.Delivery.class))
        {
            final Operation message = delivery.message();
            final Operation last =
                message == null ? null : lastByFlow.put(List.of(delivery.nodeId(), message.key()), message);
            if (message == null)
            {
                report(Rule.CORRUPT_MESSAGE, subscriber, null, "got a payload that was not published: " + delivery);
            }
            else if (!seen.add(message))
            {
                report(Rule.DUPLICATE_MESSAGE, subscriber, message, "again at " + History.format(delivery.timeNs()));
            }
            else if (last != null && last.id() > message.id())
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
