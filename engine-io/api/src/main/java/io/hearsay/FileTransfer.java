package io.hearsay;

import java.util.Optional;

import org.jspecify.annotations.NullMarked;

/**
 * An immutable snapshot of one member's progress in fetching a file.
 *
 * @see FileStore#transfers()
 */
@NullMarked
public interface FileTransfer
{
    /**
     * Returns the version that the member is missing.
     *
     * @return the highest version of the file.
     */
    FileInfo file();

    /**
     * Returns the member that is fetching the file.
     *
     * @return the member, which may be the local member.
     */
    Member member();

    /**
     * Returns how much of the file the member has, including the chunks that it has reused from an earlier version.
     *
     * @return the length in bytes.
     */
    long receivedLength();

    /**
     * Describes why the member makes no progress, such as a full disk. The wording may change between releases.
     *
     * @return the reason, or an empty result if the member has reported no problem.
     */
    Optional<String> problem();
}
