package io.hearsay.internal.core.counters;

/**
 * The kind of entity that a counter describes.
 */
public enum CounterScope
{
    /** The whole engine. Each value is stored in an Agrona counter. */
    ENGINE,

    /** A peer address. Each address has a row in a {@link CounterTable}. */
    PEER,

    /** A publishing node. Each origin has a row in a {@link CounterTable}. */
    ORIGIN,

    /** A cluster member. Each member has a row in a {@link CounterTable}. */
    MEMBER,

    /** An attached client. Each client has a row in a {@link CounterTable}. */
    CLIENT
}
