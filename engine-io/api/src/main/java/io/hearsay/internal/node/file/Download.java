package io.hearsay.internal.node.file;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.hearsay.Member;
import io.hearsay.internal.node.file.ChunkRequest.Response;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static io.hearsay.internal.node.file.ChunkRequest.DATA_OFFSET;
import static io.hearsay.internal.node.file.Manifest.CHUNK_LENGTH;

/**
 * Fetches the hash list and then the chunks of one version, from complete holders and from other downloaders. As in
 * BitTorrent (Cohen, "Incentives build robustness in BitTorrent", 2003), a complete holder is used for the chunks that
 * no downloader has. Each downloader starts with a different stripe of the file, so that the publisher sends about one
 * copy. Only the agent's thread uses this class.
 */
@NullMarked
final class Download
{
    private static final int MAX_SOURCES = 16;
    private static final long MIN_POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_POLL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(10);

    private final Manifest manifest;
    private final ChunkClient client;
    private final Random random;
    private final Queue<Arrival> arrivals = new ArrayDeque<>();
    private List<Peer> peers = List.of();
    private List<Source> sources = List.of();
    private int stripeStart;
    private int stripeEnd;
    private int completeHolderLimit;
    /** The part of the hash list that has arrived. All pages come from one source, so that it can be blamed. */
    private byte[] hashes = new byte[0];
    private int hashesLength;
    private @Nullable Source hashSource;
    private long progressNs;
    private long selectionNs;
    private boolean isStalled;
    private boolean hasRequested;
    private String lastFailure = "";

    /** Another holder that has the version, or is fetching it. */
    record Peer(long id, Member member, boolean isComplete)
    {
    }

    private record Arrival(Source source, ChunkRequest request, byte @Nullable [] bytes, @Nullable Throwable failure)
    {
    }

    private static final class Source
    {
        private Peer peer;
        private BitSet chunks = new BitSet();
        /** The source gets no request before this time, because it has failed. */
        private long retryNs;
        private long pollNs;
        private int requestCount;

        Source(final Peer peer, final long nowNs)
        {
            this.peer = peer;
            retryNs = nowNs;
            pollNs = nowNs;
        }
    }

    Download(final Manifest manifest, final ChunkClient client, final Random random, final long nowNs)
    {
        this.manifest = manifest;
        this.client = client;
        this.random = random;
        progressNs = nowNs;
    }

    Manifest manifest()
    {
        return manifest;
    }

    /** Returns false while the download has been waiting behind other downloads since its creation. */
    boolean hasRequested()
    {
        return hasRequested;
    }

    /** Replaces the peers, and sets this holder's rank among the holders that are missing the version. */
    void onPeers(final List<Peer> newPeers, final int rank, final int count, final long nowNs)
    {
        peers = newPeers;
        selectSources(false, nowNs);
        stripeStart = (int)((long)manifest.chunkCount() * rank / count);
        stripeEnd = (int)((long)manifest.chunkCount() * (rank + 1) / count);
        completeHolderLimit = Math.ceilDiv(ChunkClient.MAX_IN_FLIGHT_PER_HOLDER, count);
    }

    /**
     * Keeps the current sources, and adds random peers up to the limit. In a large cluster, only some downloaders thus
     * use the publisher. A download that has made no progress for a while prefers the complete holders.
     */
    private void selectSources(final boolean isStarved, final long nowNs)
    {
        final List<Source> candidates = new ArrayList<>();
        for (final Peer peer : peers)
        {
            final Source known = sources.stream().filter(each -> each.peer.id == peer.id).findAny().orElse(null);
            final Source source = known == null ? new Source(peer, nowNs) : known;
            if (peer.isComplete && (known == null || !known.peer.isComplete))
            {
                source.chunks.set(0, manifest.chunkCount());
            }
            source.peer = peer;
            candidates.add(source);
        }
        Collections.shuffle(candidates, random);
        candidates.sort(Comparator.comparing(each -> isStarved ? !each.peer.isComplete : !sources.contains(each)));
        sources = new ArrayList<>(candidates.subList(0, Math.min(MAX_SOURCES, candidates.size())));
        selectionNs = nowNs;
    }

    /** Checks the responses that have arrived. Returns true if it has stored a chunk. */
    boolean receive(final @Nullable Replica replica, final long nowNs) throws IOException
    {
        boolean hasStored = false;
        for (Arrival arrival = arrivals.poll(); arrival != null; arrival = arrivals.poll())
        {
            final Source source = arrival.source;
            final int index = arrival.request.index();
            final Response response = arrival.bytes == null ? null : Response.decode(arrival.bytes);
            source.requestCount--;
            source.pollNs = nowNs + idleNs(nowNs);
            if (response == null)
            {
                onFailure(source, arrival.failure == null ? "The response of " + source.peer.member.name() +
                    " is malformed." : String.valueOf(arrival.failure.getMessage()), nowNs);
                continue;
            }
            source.chunks = response.chunks().get(0, manifest.chunkCount());
            if (arrival.request.kind() == ChunkRequest.HASHES && source == hashSource)
            {
                onHashes(source, index, response, nowNs);
            }
            else if (arrival.request.kind() == ChunkRequest.CHUNK && replica != null && !replica.has(index))
            {
                onChunk(source, index, response, replica, nowNs);
                hasStored |= replica.has(index);
            }
        }
        return hasStored;
    }

    private void onHashes(final Source source, final int page, final Response response, final long nowNs)
    {
        if (page != hashesLength / CHUNK_LENGTH || hashesLength == hashes.length)
        {
            return;
        }
        final int length = Math.min(CHUNK_LENGTH, hashes.length - hashesLength);
        if (response.dataLength() != length)
        {
            // Another downloader may get the list in a moment.
            source.retryNs = nowNs + idleNs(nowNs);
            hashSource = null;
            return;
        }
        System.arraycopy(response.bytes(), DATA_OFFSET, hashes, hashesLength, length);
        hashesLength += length;
        if (hashesLength == hashes.length && !manifest.matches(hashes))
        {
            hashesLength = 0;
            onFailure(source, "The hash list from " + source.peer.member.name() + " is wrong.", nowNs);
        }
    }

    private void onChunk(
        final Source source, final int index, final Response response, final Replica replica, final long nowNs)
        throws IOException
    {
        if (replica.matches(index, response.bytes(), DATA_OFFSET, response.dataLength()))
        {
            replica.write(index, response.bytes(), DATA_OFFSET);
            onProgress(nowNs);
        }
        else if (source.chunks.get(index))
        {
            onFailure(source, "Chunk " + index + " from " + source.peer.member.name() + " is damaged.", nowNs);
            send(source, ChunkRequest.DAMAGED, index, nowNs);
        }
    }

    private void onFailure(final Source source, final String reason, final long nowNs)
    {
        lastFailure = " " + reason;
        source.retryNs = nowNs + RETRY_NS;
        if (source == hashSource)
        {
            hashSource = null;
        }
        isStalled |= nowNs - progressNs >= STALL_NS;
    }

    /** Restarts the time after which the download counts as stalled. */
    void onProgress(final long nowNs)
    {
        progressNs = nowNs;
        isStalled = false;
    }

    /** Returns the verified hash list, or null if it has not arrived. */
    byte @Nullable [] hashes()
    {
        return hashesLength == manifest.chunkCount() * Manifest.HASH_LENGTH ? hashes : null;
    }

    /** Sends as many requests as the limits permit. Without a replica, they are for the hash list. */
    void request(final @Nullable Replica replica, final long nowNs)
    {
        if (nowNs - progressNs >= RETRY_NS && nowNs - selectionNs >= RETRY_NS)
        {
            selectSources(true, nowNs);
        }
        boolean isQueued = false;
        Collections.rotate(sources, 1);
        for (final Source source : sources)
        {
            if (nowNs - source.retryNs < 0)
            {
                continue;
            }
            final int limit = source.peer.isComplete ? completeHolderLimit : ChunkClient.MAX_IN_FLIGHT_PER_HOLDER;
            boolean isUseful = true;
            while (isUseful && client.hasCapacity(source.peer.id, limit, nowNs))
            {
                isUseful = replica == null ? tryRequestHashes(source, nowNs) : tryRequestChunk(source, replica, nowNs);
            }
            isQueued |= isUseful && source.peer.isComplete;
            if (!isUseful && replica != null && source.requestCount == 0 && nowNs - source.pollNs >= 0)
            {
                send(source, ChunkRequest.BITMAP, 0, nowNs);
            }
        }
        if (isQueued && !client.isAwaitingData(manifest.version()))
        {
            progressNs = nowNs; // Other downloads are using the capacity.
        }
        isStalled |= nowNs - progressNs >= STALL_NS && !client.isAwaitingData(manifest.version());
    }

    private boolean tryRequestHashes(final Source source, final long nowNs)
    {
        if (hashSource == null || !sources.contains(hashSource) || client.isOverdue(hashSource.peer.id, nowNs))
        {
            final boolean hasBetterSource = !source.peer.isComplete && sources.stream().anyMatch(each ->
                each.peer.isComplete && nowNs - each.retryNs >= 0 && !client.isOverdue(each.peer.id, nowNs));
            if (hasBetterSource)
            {
                return false;
            }
            hashSource = source;
            hashes = new byte[manifest.chunkCount() * Manifest.HASH_LENGTH];
            hashesLength = 0;
        }
        if (source == hashSource && source.requestCount == 0)
        {
            send(source, ChunkRequest.HASHES, hashesLength / CHUNK_LENGTH, nowNs);
        }
        return false;
    }

    private boolean tryRequestChunk(final Source source, final Replica replica, final long nowNs)
    {
        final BitSet missing = (BitSet)source.chunks.clone();
        missing.andNot(replica.chunks());
        BitSet choice = without(missing, client.requested(manifest.version(), true, nowNs));
        if (choice.isEmpty())
        {
            choice = without(missing, client.requested(manifest.version(), false, nowNs));
        }
        if (choice.isEmpty())
        {
            return false;
        }
        if (source.peer.isComplete)
        {
            final BitSet rare = (BitSet)choice.clone();
            sources.stream().filter(other -> !other.peer.isComplete).forEach(other -> rare.andNot(other.chunks));
            final int next = rare.nextSetBit(stripeStart);
            if (next >= 0 && next < stripeEnd)
            {
                send(source, ChunkRequest.CHUNK, next, nowNs);
                return true;
            }
            // The other stripes arrive through their downloaders. Only an idle download burdens the only full copy.
            if (sources.stream().filter(other -> other.peer.isComplete).count() == 1 &&
                !client.requested(manifest.version(), false, nowNs).isEmpty())
            {
                return false;
            }
            if (!rare.isEmpty())
            {
                choice = rare;
            }
        }
        send(source, ChunkRequest.CHUNK, choice.nextSetBit(random.nextInt(choice.length())), nowNs);
        return true;
    }

    private static BitSet without(final BitSet chunks, final BitSet excluded)
    {
        final BitSet result = (BitSet)chunks.clone();
        result.andNot(excluded);
        return result;
    }

    private void send(final Source source, final int kind, final int index, final long nowNs)
    {
        final ChunkRequest request = new ChunkRequest(kind, index, manifest.version());
        hasRequested = true;
        source.requestCount++;
        client.send(source.peer.id, source.peer.member, request, nowNs,
            (bytes, failure) -> arrivals.add(new Arrival(source, request, bytes, failure)));
    }

    /** Returns the time until the next poll of the sources, which grows while nothing arrives. */
    long idleNs(final long nowNs)
    {
        return Math.clamp((nowNs - progressNs) / 4, MIN_POLL_NS, MAX_POLL_NS);
    }

    /** Explains why no chunk has arrived for a long time, or returns an empty string. */
    String problem()
    {
        return isStalled ? "No reachable member supplies the missing chunks." + lastFailure : "";
    }
}
