/**
 * Discovers the addresses of seed nodes from a fixed list, a file or DNS. Lookups may block, so they run outside the
 * agent thread. If a lookup fails, the error is reported and the previous addresses remain in use, so a short outage
 * does not remove any peers.
 */
package io.hearsay.internal.discovery;
