package io.hearsay.internal.aeron;

/** An Aeron stream and the Hearsay topic to or from which its messages are forwarded. */
public record StreamMapping(StreamAddress address, int topic)
{
}
