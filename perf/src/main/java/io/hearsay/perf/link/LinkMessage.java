package io.hearsay.perf.link;

/**
 * The layout of a benchmark message. Each sender has a bulk stream, whose ID is the sender's index.
 * <pre>
 * 0          8              16          20       24
 * +----------+--------------+-----------+--------+---------+
 * | sequence | scheduled ns | stream ID | length | padding |
 * +----------+--------------+-----------+--------+---------+
 * </pre>
 * The time is a {@link System#nanoTime()} value, which all processes on a Linux machine share.
 */
final class LinkMessage
{
    static final int SEQUENCE_OFFSET = 0;
    static final int SCHEDULED_NS_OFFSET = 8;
    static final int STREAM_OFFSET = 16;
    static final int LENGTH_OFFSET = 20;
    static final int HEADER_LENGTH = 24;

    static final int MAX_LENGTH = 1024 * 1024;
    static final int SMALL_LENGTH = 64;

    /** The stream whose latency is measured. It has the highest ID, and its messages count as small at any length. */
    static final int SMALL_STREAM = 255;

    private LinkMessage()
    {
    }
}
