package io.hearsay.internal.core.counters;

import org.agrona.BitUtil;

/**
 * Defines the layout of a counter table, which has a row for each peer, origin, member or client and a column for each
 * {@link CounterDescriptor} of that scope. Fields use native byte order. The agent writes the table, and any process
 * may read it concurrently.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                        number of rows                         |
 *  +---------------------------------------------------------------+
 *  |                       number of columns                       |
 *  +---------------------------------------------------------------+
 *  |              ID of the first column's counter                ...
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 256               |
 *  +---------------------------------------------------------------+
 *  |   rows                                                       ...
 * </pre>
 * Each row has this layout:
 * <pre>
 *  +---------------------------------------------------------------+
 *  |      version: odd while the row is written, else even         |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |      key: node ID of the peer (0 before first contact) or     |
 *  |      of the origin, or number of the client                   |
 *  +---------------------------------------------------------------+
 *  |      length of the label; -1 = the row is free                |
 *  +---------------------------------------------------------------+
 *  |      label, ASCII                        ...  to offset 80    |
 *  +---------------------------------------------------------------+
 *  |      values, 8 bytes for each column                         ...
 * </pre>
 * A reader copies a row. The copy is valid if the version was even before copying and is unchanged afterwards.
 */
public final class CounterTableDescriptor
{
    public static final int ROW_COUNT_OFFSET = 0;
    public static final int COLUMN_COUNT_OFFSET = ROW_COUNT_OFFSET + Integer.BYTES;

    /**
     * The byte offset of an array that identifies the columns of the counter table. The array has one counter ID per
     * column.
     */
    public static final int COLUMN_IDS_OFFSET = COLUMN_COUNT_OFFSET + Integer.BYTES;

    public static final int ROWS_OFFSET = 256;

    public static final int VERSION_OFFSET = 0;
    public static final int KEY_OFFSET = VERSION_OFFSET + Long.BYTES;
    public static final int LABEL_LENGTH_OFFSET = KEY_OFFSET + Long.BYTES;
    public static final int LABEL_OFFSET = LABEL_LENGTH_OFFSET + Integer.BYTES;

    /**
     * The maximum length, in bytes, of a row label in a counter table. An IPv6 address with scope and port fits within
     * this length.
     */
    public static final int MAX_LABEL_LENGTH = 60;

    /** The sentinel value that is stored in a row's label length field to mark the row as unused. */
    public static final int FREE = -1;

    public static final int VALUES_OFFSET = LABEL_OFFSET + MAX_LABEL_LENGTH;

    private CounterTableDescriptor()
    {
    }

    public static int rowLength(final int columnCount)
    {
        return BitUtil.align(VALUES_OFFSET + columnCount * Long.BYTES, BitUtil.CACHE_LINE_LENGTH);
    }

    public static int length(final int rowCount, final int columnCount)
    {
        return ROWS_OFFSET + rowCount * rowLength(columnCount);
    }
}
