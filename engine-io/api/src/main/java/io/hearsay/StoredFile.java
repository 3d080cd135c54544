package io.hearsay;

import java.nio.file.Path;

import org.jspecify.annotations.NullMarked;

/** A version of a file that is complete on this node's disk. Immutable. */
@NullMarked
public interface StoredFile extends FileInfo
{
    /**
     * Returns the location of the contents, which the application must not modify. Each version has a separate path.
     *
     * @return a file in the store's directory.
     */
    Path path();
}
