package io.hearsay;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import org.jspecify.annotations.NullMarked;

/**
 * A set of named files, of which every node that opens the store keeps a complete copy on its disk. Thread-safe.
 * <pre>{@code
 * FileStore models = node.files("models", Path.of("/var/lib/app/models"));
 * models.watch(file -> ranker.load(file.path()));
 * models.put("ranking", Path.of("ranking-v7.onnx")).join();
 * }</pre>
 * A version of a file appears whole or not at all, and the highest version wins on all nodes. A name has 1 to 200 bytes
 * in UTF-8. It is a key and never a path, so <code>../x</code> and <code>a/b</code> are ordinary names.
 * <p>
 * The methods that wait or copy throw an {@link IllegalStateException} in a {@linkplain Hearsay#directExecutor() direct
 * callback}. Once the store or its node is closed, futures fail with a {@link NodeClosedException}, and the methods
 * without a future throw that exception.
 */
@NullMarked
public interface FileStore extends AutoCloseable
{
    /** The maximum length of a file in bytes, which is 16 GiB. */
    long MAX_LENGTH = 16L << 30;

    /** The maximum number of files in a store. */
    int MAX_FILES = 1_000;

    /** The number of removed names that a store remembers, regardless of their age. It evicts the oldest first. */
    int MAX_REMOVALS = 10_000;

    /**
     * Returns the name that identifies this store on all nodes.
     *
     * @return the name.
     */
    String name();

    /**
     * Returns a future that completes once every live member knows that this node has opened the store. The receipts of
     * all later puts include this node. The files need not have arrived yet.
     *
     * @return a future without a timeout. On a node that may not write tables, it completes after the initial sync.
     */
    CompletableFuture<Void> ready();

    /**
     * Publishes a new version of a file. The calling thread copies the source into the store's directory, so the source
     * may be changed or deleted once this method returns.
     * <p>
     * The future can fail with these exceptions:
     * <ul>
     * <li>{@link java.io.UncheckedIOException}: the source is unreadable or has changed during the copy, or the local
     * disk is full. Nothing was published.</li>
     * <li>{@link NotAuthorizedException}, {@link NotSyncedException} or {@link TableFullException}, which also stands
     * for {@link #MAX_FILES}: nothing was published.</li>
     * <li>{@link NotConfirmedException}: the version was published, but the members that the message names do not have
     * it yet. They keep trying.</li>
     * </ul>
     *
     * @param name   the name of the file in the store.
     * @param source a regular file.
     * @return a future that completes when every live member that has opened the store has this version, or a higher
     *     version, on its disk.
     * @throws IllegalArgumentException if the name is invalid, or the source is longer than {@link #MAX_LENGTH}.
     */
    CompletableFuture<Receipt> put(String name, Path source);

    /**
     * Works like {@link #put(String, Path)} for a stream, which the calling thread reads to its end.
     *
     * @param name   the name of the file in the store.
     * @param source the contents. This method does not close the stream.
     * @return a future that completes when every live member that has opened the store has the file on its disk.
     * @throws IllegalArgumentException if the name is invalid, or the source is longer than {@link #MAX_LENGTH}.
     */
    CompletableFuture<Receipt> put(String name, InputStream source);

    /**
     * Removes a file on all nodes, including nodes that return with an outdated directory while the removal is among
     * the latest {@link #MAX_REMOVALS}.
     *
     * @param name the name of the file, which need not exist.
     * @return a future that completes when no live member offers the file, and that fails like the future of a put.
     * @throws IllegalArgumentException if the name is invalid.
     */
    CompletableFuture<Receipt> remove(String name);

    /**
     * Works like {@link #get(String, Duration)} with a timeout of 35 seconds.
     *
     * @param name the name of the file.
     * @return the file, or an empty result if the store has no such file.
     */
    default Optional<StoredFile> get(final String name)
    {
        return get(name, Duration.ofSeconds(35));
    }

    /**
     * Returns the highest complete version on this node, even while a higher version is arriving. If this node has no
     * version, waits until one has arrived, or until the node knows that the file does not exist.
     * <p>
     * The path is deleted when the version is replaced. To read a file that may be replaced at any time, use
     * {@link #open} or {@link #watch}.
     *
     * @param name    the name of the file.
     * @param timeout the maximum time to wait.
     * @return the file, or an empty result if the store has no such file.
     * @throws IllegalArgumentException if the name is invalid.
     * @throws NotSyncedException on timeout or interrupt.
     */
    Optional<StoredFile> get(String name, Duration timeout);

    /**
     * Works like {@link #get(String, Duration)}, and keeps the version on disk until the result is closed.
     *
     * @param name    the name of the file.
     * @param timeout the maximum time to wait.
     * @return the open file, which the caller must close, or an empty result if the store has no such file.
     * @throws IllegalArgumentException if the name is invalid.
     * @throws NotSyncedException on timeout or interrupt.
     */
    Optional<OpenFile> open(String name, Duration timeout);

    /**
     * Lists the highest version of each file, whether or not it has arrived on this node.
     *
     * @return an immutable list in the order of the names.
     * @throws NotSyncedException if the node does not finish its initial sync within 35 seconds.
     */
    List<FileInfo> list();

    /**
     * Lists the progress of every live member that has opened the store and is missing the highest version of a file.
     * The figures of other members are updated four times per second.
     *
     * @return an immutable list in the order of the file names, which is empty if all members have all files.
     * @throws NotSyncedException if the node does not finish its initial sync within 35 seconds.
     */
    List<FileTransfer> transfers();

    /**
     * Works like {@link #watch(Consumer, Consumer)}, but ignores removals.
     *
     * @param listener receives each complete version.
     * @return the subscription.
     */
    default Subscription watch(final Consumer<? super StoredFile> listener)
    {
        return watch(listener, _ -> {});
    }

    /**
     * Adds a listener that receives each file that this node has, and then each new version once it is complete. A slow
     * listener skips to the highest version. A version stays on disk until the listener has returned from the call for
     * a higher version or for the removal, or until the subscription is closed.
     *
     * @param listener  receives each complete version on one of the {@linkplain Hearsay node's threads}.
     * @param onRemoved receives the name of each removed file that the listener has received. The calls of both
     *     consumers run one at a time.
     * @return the subscription, which is ready immediately.
     */
    Subscription watch(Consumer<? super StoredFile> listener, Consumer<? super String> onRemoved);

    /**
     * Stops fetching and serving files, ends the subscriptions and releases the directory, which keeps its files.
     * Closing the node also closes the store. Repeated calls have no effect.
     */
    @Override
    void close();
}
