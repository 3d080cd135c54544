package io.hearsay.internal.node.topic;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.TopicSelection;
import io.hearsay.internal.pacing.TopicSelector;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the subscriptions of a message. Adding or removing a subscription takes constant time. The first search for a
 * topic after such a change takes one lookup for the name and one for each distinct length of the prefixes, and its
 * result is cached. The index also keeps the node's {@link TopicSelection} current. Thread-safe, except that only the
 * {@code Conductor} may search.
 */
@NullMarked
final class SubscriptionIndex
{
    /** The number of cached routes beyond one for each subscription. Any number of topics can match a prefix. */
    static final int MAX_EXTRA_ROUTES = 4_096;

    private final TopicSelection selection;

    @GuardedBy("this")
    private final Map<String, Set<TopicSubscription>> byName = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<String, Set<TopicSubscription>> byPrefix = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<Integer, Integer> countByPrefixLength = new TreeMap<>();

    /** The routes by topic number. Only the conductor uses the map, and any change of the index replaces it. */
    private volatile Int2ObjectHashMap<Route> routes = new Int2ObjectHashMap<>();

    /** A topic with its subscriptions, of which there may be none. */
    record Route(TopicName topic, List<TopicSubscription> subscriptions)
    {
    }

    SubscriptionIndex(final TopicSelection selection)
    {
        this.selection = selection;
    }

    synchronized void add(final TopicSubscription subscription)
    {
        final TopicSelector selector = subscription.selector;
        mapOf(selector).computeIfAbsent(selector.text(), ignore -> new LinkedHashSet<>(2)).add(subscription);
        onChanged(selector, 1);
        selection.add(selector);
    }

    synchronized void remove(final TopicSubscription subscription)
    {
        final TopicSelector selector = subscription.selector;
        final Set<TopicSubscription> others = mapOf(selector).get(selector.text());
        if (others != null && others.remove(subscription))
        {
            if (others.isEmpty())
            {
                mapOf(selector).remove(selector.text());
            }
            onChanged(selector, -1);
            selection.remove(selector);
        }
    }

    @GuardedBy("this")
    private Map<String, Set<TopicSubscription>> mapOf(final TopicSelector selector)
    {
        return selector.name() == null ? byPrefix : byName;
    }

    @GuardedBy("this")
    private void onChanged(final TopicSelector selector, final int delta)
    {
        if (selector.name() == null)
        {
            countByPrefixLength.merge(
                selector.text().length(), delta, (count, change) -> count + change == 0 ? null : count + change);
        }
        routes = new Int2ObjectHashMap<>();
    }

    /** Returns the route of a message, or null if its topic has no name. */
    @Nullable Route find(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final Route route = routes.get(topic);
        return route != null && route.topic.matches(topic, buffer, offset, length) ?
            route : search(topic, buffer, offset, length);
    }

    private synchronized @Nullable Route search(
        final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final TopicName name = TopicName.read(topic, buffer, offset, length);
        if (name == null)
        {
            return null;
        }

        final String text = name.toString();
        final List<TopicSubscription> found = new ArrayList<>(byName.getOrDefault(text, Set.of()));
        for (final int prefixLength : countByPrefixLength.keySet())
        {
            if (prefixLength <= text.length())
            {
                found.addAll(byPrefix.getOrDefault(text.substring(0, prefixLength), Set.of()));
            }
        }
        // The text alone does not exclude reserved names, and names that are not valid UTF-8.
        found.removeIf(subscription -> !subscription.selector.matches(topic, buffer, offset, length));

        if (routes.size() >= byName.size() + MAX_EXTRA_ROUTES)
        {
            routes = new Int2ObjectHashMap<>();
        }
        final Route route = new Route(name, found);
        routes.put(topic, route);
        return route;
    }

    /** Runs an action for each subscription, without holding the lock. */
    void forEach(final Consumer<TopicSubscription> action)
    {
        final List<TopicSubscription> all = new ArrayList<>();
        synchronized (this)
        {
            byName.values().forEach(all::addAll);
            byPrefix.values().forEach(all::addAll);
        }
        all.forEach(action);
    }

    synchronized void clear()
    {
        byName.clear();
        byPrefix.clear();
        countByPrefixLength.clear();
        routes = new Int2ObjectHashMap<>();
    }
}
