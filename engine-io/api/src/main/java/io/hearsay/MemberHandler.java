package io.hearsay;

/**
 * Receives membership events. A polling client calls the handler on its polling thread, and a {@link Hearsay} node
 * calls it on one of its callback threads.
 *
 * @see Hearsay#onMember
 */
@FunctionalInterface
public interface MemberHandler
{
    /**
     * Called when a member joins, changes or departs. The join event always precedes the member's first message. The
     * departure event is delivered after the messages that had already arrived from the member. Lost messages that are
     * recovered later can be delivered after the departure event.
     *
     * @param event  the kind of change.
     * @param member the member at the time of the event.
     */
    void onMember(Member.Event event, Member member);
}
