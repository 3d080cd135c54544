package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines when the lag limit allows a publisher to leave a member behind. The member must have trailed for that
 * long. Its deliveries show this for messages, and its faults stand in for table writes and ACKs.
 * <p>
 * The limit is <code>maxLag</code>, or else 8 s. That default does not apply to slow listeners and delayed receipts. A
 * member can be out of sync if one of its faults has lasted for the limit, or if it has been missing a message for that
 * long after another member received it. The checkers allow the following for such a member. All other rules remain,
 * including the convergence of tables.
 * <ul>
 * <li>A receipt may omit the member, if the omitted members are a minority and <code>minMembers</code> members remain.
 * Before that, a receipt may wait for twice <code>maxLag</code>.</li>
 * <li>The member and the publisher may log the lag, and a listener that is slow for <code>maxLag</code> may skip its
 * backlog.</li>
 * <li>The member may get a gap if the traffic can have filled the publisher's share of the log. From its second gap, it
 * may skip messages that a log still has. It gets at most four gaps, and two more each time the traffic fills that
 * share.</li>
 * <li>The member may bypass its caches from half of the limit. Like every reachable member, it must not return an entry
 * 500 ms after its invalidation was confirmed, plus the delay of a slow path.</li>
 * </ul>
 */
final class Lag
{
    private static final Set<Fault.Kind> LOCAL_FAULTS = EnumSet.of(
        Fault.Kind.SLOW_LISTENER, Fault.Kind.BLOCKED_READER, Fault.Kind.WAITING_CALLBACK, Fault.Kind.HUNG_DISK,
        Fault.Kind.FULL_DISK, Fault.Kind.FULL_ORIGIN_TABLE);
    /** The time for which a member can have delayed its ACK when a fault begins. */
    private static final long ACK_DELAY_NS = Timeouts.SECOND_NS / 40;
    /** The limit without <code>maxLag</code>, which is four fifths of the default <code>deliveryTimeout</code>. */
    private static final long DEFAULT_LIMIT_NS = 8 * Timeouts.SECOND_NS;

    private final History history;
    private final long limitNs;
    private final Map<List<Object>, List<Interval>> episodes = new HashMap<>();

    Lag(final History history)
    {
        this.history = history;
        limitNs = history.maxLagNs() == 0 ? DEFAULT_LIMIT_NS : Math.min(DEFAULT_LIMIT_NS, history.maxLagNs());
    }

    /** Returns the number of members that a publisher may ignore: a minority that leaves <code>minMembers</code>. */
    int maxOutOfSync(final NodeHistory publisher, final Interval period)
    {
        return maxOutOfSync(publisher, period, 0);
    }

    private int maxOutOfSync(final NodeHistory publisher, final Interval period, final int unlistedCount)
    {
        final int count =
            unlistedCount + history.membersOf(publisher, period.extend(0, Timeouts.EVENT_DELAY_NS)).size();
        return Math.min(count / 2, count + 1 - Math.max(1, history.minMembers()));
    }

    boolean mayBeOutOfSync(final NodeHistory publisher, final NodeHistory member, final Interval period)
    {
        return outOfSync(publisher, member, period).findAny().isPresent();
    }

    /** Returns the periods in which a member may have been out of sync, if they overlap the given period. */
    Stream<Interval> outOfSync(final NodeHistory publisher, final NodeHistory member, final Interval period)
    {
        return episodes(publisher, member, limitNs, period);
    }

    /** A publisher notifies a member from half of the limit, and each notice is valid for a second. */
    boolean mayBeNotified(final NodeHistory member, final Interval period)
    {
        return history.nodes.stream().anyMatch(publisher ->
            episodes(publisher, member, limitNs / 2, period.extend(Timeouts.SECOND_NS, 0)).findAny().isPresent());
    }

    /** Returns the {@linkplain Fault#target() readers} of a node that may have had to skip their backlog. */
    Stream<String> overrunReaders(final NodeHistory node, final Interval period)
    {
        return history.faults.at(node, Fault.SLOW_READERS, period)
            .filter(fault -> history.maxLagNs() > 0 && history.membersOf(node, period).size() > 1 &&
                Math.min(period.endNs(), fault.period().endNs()) - fault.period().startNs() >= history.maxLagNs())
            .map(Fault::target);
    }

    private Stream<Interval> episodes(
        final NodeHistory publisher, final NodeHistory member, final long lagNs, final Interval period)
    {
        // The engine also counts a peer that crashes before its record arrives, which the application never lists.
        final int unlistedCount = member.killedNs() != History.NEVER && publisher.presenceOf(member).isEmpty() ? 1 : 0;
        return publisher == member || !period.overlaps(publisher.startNs(), publisher.endNs()) ?
            Stream.empty() :
            episodes.computeIfAbsent(List.of(publisher, member, lagNs), key -> findEpisodes(publisher, member, lagNs))
                .stream()
                .filter(episode -> episode.overlaps(period) && maxOutOfSync(publisher, period, unlistedCount) > 0);
    }

    /** An episode ends when the lag has been below a quarter of the limit for as long as the limit. */
    private List<Interval> findEpisodes(final NodeHistory publisher, final NodeHistory member, final long lagNs)
    {
        final List<Interval> found = new ArrayList<>();
        Stream.concat(faultPeriods(publisher, member, lagNs), lateDeliveries(publisher, member))
            .map(trail -> trail.extend(
                ACK_DELAY_NS + history.faults.delayNs(fault -> fault.kind() == Fault.Kind.POOR_NETWORK, trail), 0))
            .filter(trail -> trail.lengthNs() >= limitNs / 4)
            .sorted(Comparator.comparingLong(Interval::startNs)).forEach(trail ->
            {
                final long endNs = trail.extend(0, limitNs + Timeouts.TOLERANCE_NS).endNs();
                final int last = found.size() - 1;
                if (last >= 0 && trail.startNs() <= found.get(last).endNs())
                {
                    found.set(last, found.get(last).span(Interval.at(endNs)));
                }
                else if (trail.lengthNs() >= lagNs)
                {
                    found.add(new Interval(trail.startNs() + lagNs, endNs));
                }
            });
        return found;
    }

    private Stream<Interval> faultPeriods(final NodeHistory publisher, final NodeHistory member, final long lagNs)
    {
        final Faults faults = history.faults;
        final List<Interval> periods = new ArrayList<>(member.periodsOf(Fault.Kind.PAUSE));
        faults.outages(publisher, member, Interval.ALWAYS).stream()
            .filter(outage -> !faults.hasOnlyShortPauses(publisher, member, outage))
            .forEach(outage -> periods.add(Faults.withRecovery(outage)));
        faults.during(Fault.SLOWDOWNS, Interval.ALWAYS)
            .filter(fault -> fault.kind() == Fault.Kind.LOST_PUSHES || fault.affects(publisher, member))
            .filter(fault -> fault.kind() != Fault.Kind.POOR_NETWORK || fault.amountNs() >= lagNs)
            .forEach(fault -> periods.add(fault.period().extend(0, fault.amountNs())));
        faults.at(member, LOCAL_FAULTS, Interval.ALWAYS).forEach(fault -> periods.add(fault.period()));
        member.periodsOf(Fault.Kind.CLOCK_STEP).forEach(step -> periods.add(step.extend(0, 2 * Timeouts.PEER_NS)));
        member.periodsOf(Fault.Kind.CRASH).forEach(crash -> periods.add(crash.extend(0, History.NEVER)));
        history.clients.stream().filter(client -> client.engines().contains(member))
            .flatMap(client -> client.pauses().stream()).filter(pause -> history.load().mayEvict(member, pause))
            .forEach(periods::add);
        return Interval.merge(periods.stream()).stream();
    }

    /** Returns the periods in which another member had a message, and this member had neither it nor its gap. */
    private Stream<Interval> lateDeliveries(final NodeHistory publisher, final NodeHistory member)
    {
        final Subscriber listener = member.listener();
        return history.streamsOf(listener).stream().filter(stream -> stream.publisher() == publisher)
            .flatMap(stream -> publisher.publications.stream().map(message -> new Interval(
                history.nodes.stream().filter(other -> other != publisher)
                    .mapToLong(other -> other.listener().receivedNs(message)).min().orElseThrow(),
                listener.hasReceived(message) ? listener.receivedNs(message) :
                    stream.gapsOf(message).stream().mapToLong(Subscriber.GapNotice::timeNs).max().orElse(0))))
            .filter(trail -> trail.lengthNs() > 0);
    }
}
