package io.hearsay;

/**
 * Receives membership events. A {@link GossipClient} calls the handler on its polling thread, and a {@link Hearsay}
 * node calls it on its callback thread.
 *
 * @see ClientContext#memberHandler
 */
@FunctionalInterface
public interface MemberHandler
{
    /**
     * Called when a member joins, changes or departs. The join event always precedes the member's first message. A
     * departure follows the messages received until then; messages that are repaired later can still follow it.
     *
     * @param event  the kind of change.
     * @param member the member at the time of the event.
     */
    void onMember(Member.Event event, Member member);
}
