package io.hearsay.internal.node.topic;

import org.jspecify.annotations.NullMarked;

/** The place of a listener in a group of listeners that limit their publishers with one rate. */
@NullMarked
interface GroupPlace
{
    /** Returns true while the group slows the publishers down for this listener. Thread-safe. */
    boolean isLimiting();
}
