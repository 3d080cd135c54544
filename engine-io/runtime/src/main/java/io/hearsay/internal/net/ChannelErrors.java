package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Receives errors that occur on UDP channels.
 */
interface ChannelErrors
{
    /**
     * Called when a connected channel receives an ICMP port unreachable error. For a flow, it is called only if a send
     * has found the error, because the receiver reports the others to the protocol itself.
     */
    void onUnreachable(UdpChannel channel);

    /** Called when the kernel fails to send a datagram. */
    void onSendFailed(InetSocketAddress peer, IOException error);

    void onError(IOException error);
}
