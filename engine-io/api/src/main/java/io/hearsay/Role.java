package io.hearsay;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

import org.jspecify.annotations.NullMarked;

/**
 * A candidate for a job that only one process of the cluster should do:
 * <pre>{@code
 * Role feed = node.role("feed");
 * feed.onChange(state -> { if (state.isHeld()) start(state.term()); else stop(); });
 * }</pre>
 * If the role is vacant, the healthy candidate on the oldest member takes it, and keeps it when an older member joins.
 * Each instance is a separate candidate, even on the same node. All methods are thread-safe, and none blocks.
 * <p>
 * <b>A role is not a lock.</b> Both halves of an even split have a holder, and a thread can be paused after it has
 * checked {@link #isHeld()}. Pass the {@linkplain #term() term} along with the work, so that its receiver can reject
 * the work of an earlier holder.
 */
@NullMarked
public interface Role extends AutoCloseable
{
    /**
     * A consistent snapshot of a role, as one candidate sees it.
     *
     * @param isHeld true if that candidate holds the role.
     * @param holder the member on which the role is held, or an empty result if the candidate knows of no holder.
     * @param term   the holder's term, or 0 if the candidate knows of no holder.
     */
    record State(boolean isHeld, Optional<Member> holder, long term)
    {
        /** Creates a state, whose holder must not be null. */
        public State
        {
            Objects.requireNonNull(holder, "holder");
        }
    }

    /**
     * Returns the name that identifies this role on all nodes.
     *
     * @return the name.
     */
    String name();

    /**
     * Returns whether this candidate holds the role now. In a cluster with a majority, the result turns false before
     * that of another candidate turns true. The call is cheap enough to precede each unit of work.
     *
     * @return false if another candidate or no candidate holds the role. That includes the time after a long pause of
     *     this process, in a minority, while the node is not {@linkplain Hearsay.State#RUNNING running}, and after
     *     {@link #resign()} or {@link #close()}.
     */
    boolean isHeld();

    /**
     * Returns the member on which the role is held. Nodes that share an engine are one member, so use
     * {@link #isHeld()} to find out whether this candidate is the holder.
     *
     * @return the member, or an empty result if this candidate knows of no holder.
     */
    Optional<Member> holder();

    /**
     * Returns the term in which this candidate holds or last held the role. Each new holder has a higher term than its
     * predecessor. The result is never the term of another candidate, so work that is stamped with it just after the
     * role has moved is still recognized as outdated. {@link #state()} has the term of the current holder.
     *
     * @return the term, or 0 if this candidate has never held the role.
     */
    long term();

    /**
     * Returns the holder and its term together.
     *
     * @return the current state.
     */
    State state();

    /**
     * Adds a listener that receives the current state, and then each change. A state that is not held always separates
     * two terms of this candidate, and is the last call if the holder or its node is closed. The listener is called
     * after the change, so work that must not overlap with the next holder's should also check {@link #isHeld()}.
     *
     * @param listener receives the states in order, on one of the {@linkplain Hearsay node's threads}.
     * @return the subscription.
     * @throws IllegalStateException if this candidate is closed.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription onChange(Consumer<? super State> listener);

    /**
     * Gives up the role, and queues this candidate after all current candidates. If there is no other healthy
     * candidate, it takes the role again in a new term. The call has no effect unless this candidate holds the role.
     */
    void resign();

    /** Gives up the role and ends the candidacy, as closing the node does. Repeated calls have no effect. */
    @Override
    void close();
}
