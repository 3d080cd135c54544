/**
 * The wire format (PROTOCOL.md, section 2). The flyweights are stateless accessors that perform no checks, so received
 * data must first pass {@link PacketValidator}.
 */
package io.hearsay.internal.core.wire;
