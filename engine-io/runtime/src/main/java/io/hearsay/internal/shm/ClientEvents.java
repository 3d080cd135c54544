package io.hearsay.internal.shm;

/**
 * The events for which a client can wait, as bits of the {@link WakeUpFlags} in its file.
 */
public final class ClientEvents
{
    /** The engine has written to the delivery ring. */
    public static final int DELIVERY = 1;

    /** The engine has confirmed messages, or has marked them as unconfirmed. */
    public static final int RECEIPT = 1 << 1;

    /** The engine has freed space in the publication ring. */
    public static final int SPACE = 1 << 2;

    /** A table has changed, or the initial sync has finished. */
    public static final int TABLE = 1 << 3;

    /** The number of members has changed. */
    public static final int MEMBERS = 1 << 4;

    /** All events, which the engine reports when the client's state changes. */
    public static final int ALL = DELIVERY | RECEIPT | SPACE | TABLE | MEMBERS;

    private ClientEvents()
    {
    }
}
