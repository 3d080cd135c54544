/**
 * Seed discovery from a fixed list, a file or DNS. Lookups may block, so they run outside the agent thread. A failed
 * lookup is reported and the previous result remains in use, so a short outage does not remove any peers.
 */
package io.hearsay.internal.discovery;
