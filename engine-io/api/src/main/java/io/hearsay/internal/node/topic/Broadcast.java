package io.hearsay.internal.node.topic;

import io.hearsay.internal.node.message.ReceivedMessage;

/**
 * A message with its place in the journal.
 *
 * @param position a journal position before which all messages precede this one.
 * @param isLive   true if the message came from the engine, and false if it was read from the journal.
 */
record Broadcast(ReceivedMessage<byte[]> message, long publisherId, long sequence, long position, boolean isLive)
{
}
