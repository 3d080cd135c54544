package io.hearsay.aeron;

/**
 * The counters of an {@link AeronBridge}. Each value is a total since the bridge was created.
 */
public enum AeronBridgeCounter
{
    /** Hearsay messages accepted by an Aeron publication. */
    REPUBLISHED("messages republished", "Hearsay messages accepted by an Aeron publication."),

    /** Aeron messages accepted by the Hearsay client. */
    OFFERED("messages offered", "Aeron messages accepted by the Hearsay client."),

    /** Hearsay messages not forwarded to Aeron because they are point-to-point or excluded by {@link Origins}. */
    FILTERED(
        "messages filtered", "Hearsay messages skipped because of their origin, or because they are point-to-point."),

    /** Hearsay messages dropped because no Aeron subscriber was connected. */
    NOT_CONNECTED_DROPPED(
        "messages dropped, not connected", "Hearsay messages dropped because no Aeron subscriber was connected."),

    /** Aeron messages that originally came from Hearsay and were not forwarded back, to prevent a loop. */
    LOOPED_BACK("messages looped back", "Aeron messages skipped because a bridge had republished them."),

    /** Messages dropped because they exceed the destination's maximum length. */
    TOO_LONG_DROPPED(
        "messages dropped, too long", "Messages dropped because they exceed the destination's maximum length."),

    /** Offers to Aeron that were retried because of back pressure. */
    AERON_BACK_PRESSURED("Aeron back pressured", "Offers to Aeron that were retried because of back pressure."),

    /** Offers to Aeron that were retried because no subscriber was connected. */
    AERON_NOT_CONNECTED(
        "Aeron not connected", "Offers to Aeron that were retried because no subscriber was connected."),

    /** Offers to Hearsay that were retried because of back pressure. */
    GOSSIP_BACK_PRESSURED("gossip back pressured", "Offers to Hearsay that were retried because of back pressure."),

    /** Offers to Hearsay that were retried because the engine was unavailable. */
    GOSSIP_NOT_CONNECTED(
        "gossip not connected", "Offers to Hearsay that were retried because the engine was unavailable."),

    /** Connections established to a media driver. */
    DRIVER_CONNECTS("driver connects", "Connections established to a media driver."),

    /** Connections lost because the media driver shut down or timed out. */
    DRIVER_LOSSES("driver losses", "Connections lost because the media driver shut down or timed out."),

    /** Aeron publications that the bridge reopened because they were closed or reached their maximum position. */
    PUBLICATION_REOPENS(
        "publication reopens", "Publications reopened after closing or reaching their maximum position."),

    /** All bridge errors, including consecutive duplicates that were not passed to the error handler. */
    ERRORS("errors", "Bridge errors, including suppressed duplicates.");

    private final String label;
    private final String explanation;

    AeronBridgeCounter(final String label, final String explanation)
    {
        this.label = label;
        this.explanation = explanation;
    }

    /** Returns the counter's display name. */
    public String label()
    {
        return label;
    }

    /** Returns a one-line description of the counter. */
    public String explanation()
    {
        return explanation;
    }
}
