package io.hearsay.internal.client.request;

import org.agrona.DirectBuffer;

/** A response handler that is interested in headers. It receives their block just before the response's value. */
public interface HeaderReceiver
{
    void onHeaders(DirectBuffer buffer, int offset, int length);
}
