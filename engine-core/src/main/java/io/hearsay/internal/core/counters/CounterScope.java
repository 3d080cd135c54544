package io.hearsay.internal.core.counters;

/**
 * The kind of entity for which a counter is kept, such as a peer or a client.
 */
public enum CounterScope
{
    /** Counters that describe the whole engine. Each value is stored in an Agrona counter. */
    ENGINE,

    /** Counters that are kept per peer address. Each address has a row in a {@link CounterTable}. */
    PEER,

    /** Counters that are kept per origin (publishing node). Each origin has a row in a {@link CounterTable}. */
    ORIGIN,

    /** Counters that are kept per cluster member. Each member has a row in a {@link CounterTable}. */
    MEMBER,

    /** Counters that are kept per attached client. Each client has a row in a {@link CounterTable}. */
    CLIENT
}
