package io.hearsay.internal.journal;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.shm.InvalidFileException;

/**
 * The members that a node has known most recently. A restarted node probes their addresses, and needs their names for
 * the messages that it reads from the journal. The contents of the {@link StateFile} are big-endian, oldest first:
 * <pre>
 *  count (4)  members
 *  member:  node ID (8)  length (2)  encoded {@link MemberEntry}
 * </pre>
 */
final class RememberedMembers
{
    static final String FILE_NAME = "members";

    private static final int MAX_COUNT = 2_048;
    private static final int MAX_ADDRESSES = 16;

    final StateFile file;
    private final Map<Long, byte[]> descriptions = new LinkedHashMap<>();

    RememberedMembers(final JournalContext context, final DamageReport damage) throws IOException
    {
        file = new StateFile(context, FILE_NAME, damage);
        file.read(this::decode, "The node finds the other members through its seeds.");
    }

    private void decode(final DataInputStream contents) throws IOException
    {
        final int count = contents.readInt();
        if (count > MAX_COUNT)
        {
            throw new InvalidFileException("It lists " + count + " members.");
        }
        for (int i = 0; i < count; i++)
        {
            final long nodeId = contents.readLong();
            final int length = contents.readUnsignedShort();
            descriptions.put(nodeId, contents.readNBytes(Math.min(MemberEntry.MAX_LENGTH, length)));
        }
    }

    /** Returns a member's encoded entry, or null. */
    synchronized byte[] descriptionOf(final long nodeId)
    {
        return descriptions.get(nodeId);
    }

    synchronized List<String> addresses()
    {
        final List<byte[]> newestFirst = new ArrayList<>(descriptions.values());
        Collections.reverse(newestFirst);
        return newestFirst.stream().map(description -> MemberEntry.read(description).get(MemberEntry.ADDRESS))
            .filter(address -> !address.isEmpty()).distinct().limit(MAX_ADDRESSES).toList();
    }

    synchronized void add(final Map<Long, byte[]> members)
    {
        descriptions.keySet().removeAll(members.keySet());
        descriptions.putAll(members);
        descriptions.keySet().stream().limit(Math.max(0, descriptions.size() - MAX_COUNT)).toList()
            .forEach(descriptions::remove);

        final ByteArrayOutputStream contents = new ByteArrayOutputStream();
        contents.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(descriptions.size()).array());
        descriptions.forEach((nodeId, description) -> contents.writeBytes(
            ByteBuffer.allocate(Long.BYTES + Short.BYTES + description.length)
            .putLong(nodeId).putShort((short)description.length).put(description).array()));
        file.offer(contents.toByteArray());
    }
}
