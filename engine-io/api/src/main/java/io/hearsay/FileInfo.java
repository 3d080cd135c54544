package io.hearsay;

import java.time.Instant;

import org.jspecify.annotations.NullMarked;

/** An immutable description of one version of a file in a {@link FileStore}. */
@NullMarked
public interface FileInfo
{
    /**
     * Returns the name of the file in its store.
     *
     * @return the name.
     */
    String name();

    /**
     * Identifies this version and its contents on all nodes, which makes it suitable as an entity tag.
     *
     * @return hexadecimal digits and a hyphen. A higher version sorts after a lower one.
     */
    String version();

    /**
     * Returns the length of the contents.
     *
     * @return the length in bytes.
     */
    long length();

    /**
     * Returns the time of the put on the publisher's clock. If that clock was behind the time of the version that the
     * put replaced, the result is just after that time.
     *
     * @return the time, which is the same on every node.
     */
    Instant writtenAt();
}
