package io.hearsay.aeron;

/**
 * The counters of an {@link AeronBridge}. Each value is a total since the bridge was created.
 */
public enum AeronBridgeCounter
{
    /** The number of Hearsay messages that the bridge successfully published to Aeron. */
    REPUBLISHED("messages republished", "Hearsay messages accepted by an Aeron publication."),

    /** The number of Aeron messages that the bridge forwarded to Hearsay. */
    OFFERED("messages offered", "Aeron messages accepted by the Hearsay client."),

    /**
     * The number of Hearsay messages that were not forwarded to Aeron, because they were point-to-point or the
     * {@link Origins} filter excluded their publisher.
     */
    FILTERED(
        "messages filtered", "Hearsay messages skipped because of their origin, or because they are point-to-point."),

    /** The number of Hearsay messages that were dropped because no Aeron subscriber was connected. */
    NOT_CONNECTED_DROPPED(
        "messages dropped, not connected", "Hearsay messages dropped because no Aeron subscriber was connected."),

    /**
     * The number of Aeron messages that the bridge skipped because they originally came from Hearsay. Forwarding them
     * back to Hearsay would create a loop.
     */
    LOOPED_BACK("messages looped back", "Aeron messages skipped because a bridge had republished them."),

    /** The number of messages that the bridge dropped because they were too long for the destination. */
    TOO_LONG_DROPPED(
        "messages dropped, too long", "Messages dropped because they exceed the destination's maximum length."),

    /** The number of times that publishing a message to Aeron was retried because of back pressure. */
    AERON_BACK_PRESSURED("Aeron back pressured", "Offers to Aeron that were retried because of back pressure."),

    /**
     * The number of times that the bridge retried publishing a message to Aeron because no subscriber was connected.
     */
    AERON_NOT_CONNECTED(
        "Aeron not connected", "Offers to Aeron that were retried because no subscriber was connected."),

    /** The number of times that publishing a message to Hearsay was retried because of back pressure. */
    GOSSIP_BACK_PRESSURED("gossip back pressured", "Offers to Hearsay that were retried because of back pressure."),

    /**
     * The number of times that the bridge had to retry publishing a message because the Hearsay engine was unavailable.
     */
    GOSSIP_NOT_CONNECTED(
        "gossip not connected", "Offers to Hearsay that were retried because the engine was unavailable."),

    /** The number of times that the bridge has connected to an Aeron media driver. */
    DRIVER_CONNECTS("driver connects", "Connections established to a media driver."),

    /** The number of connections that were lost because the Aeron media driver shut down or timed out. */
    DRIVER_LOSSES("driver losses", "Connections lost because the media driver shut down or timed out."),

    /**
     * The number of times that the bridge reopened an Aeron publication that was closed or had reached its maximum
     * position.
     */
    PUBLICATION_REOPENS(
        "publication reopens", "Publications reopened after closing or reaching their maximum position."),

    /** The number of bridge errors, including consecutive duplicates that were not passed to the error handler. */
    ERRORS("errors", "Bridge errors, including suppressed duplicates.");

    private final String label;
    private final String explanation;

    AeronBridgeCounter(final String label, final String explanation)
    {
        this.label = label;
        this.explanation = explanation;
    }

    /**
     * Returns the counter's display name.
     *
     * @return the label.
     */
    public String label()
    {
        return label;
    }

    /**
     * Returns a one-line description of the counter.
     *
     * @return the explanation.
     */
    public String explanation()
    {
        return explanation;
    }
}
