package io.hearsay.system.check;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The effects of the {@linkplain ClientHistory clients} that one node has observed. */
public final class ClientTraces
{
    /** The ephemeral key that all clients own, in addition to their names. */
    public static final String SHARED_KEY = "shared";

    public enum Kind
    {
        /** A message has arrived. The text is the client's name, a space and the message number. */
        MESSAGE,
        /** The node's initial sync has ended without the key that the clients read. */
        SYNCED_WITHOUT_KEY,
        /** An ephemeral key exists at the end of the run. */
        ENTRY,
        /** The endpoint with a client's name has a server at the end of the run. */
        ENDPOINT
    }

    private final Map<Kind, List<String>> texts = new EnumMap<>(Kind.class);

    public void add(final Kind kind, final String text)
    {
        texts.computeIfAbsent(kind, ignore -> new ArrayList<>()).add(text);
    }

    List<String> get(final Kind kind)
    {
        return texts.getOrDefault(kind, List.of());
    }
}
