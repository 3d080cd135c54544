package io.hearsay.internal.node.table;

import io.hearsay.Codec;
import io.hearsay.Table;
import org.jspecify.annotations.NullMarked;

/** Gives the features that are built on the public API access to tables that applications cannot open. */
@NullMarked
public interface ReservedTables
{
    /** Opens a table whose name starts with <code>hearsay.</code>. The caller must have checked the name's length. */
    <V> Table<V> reservedTable(String name, Codec<V> codec);
}
