/** The transitions of this node: the end of its initial sync, a change of its ID, and its graceful departure. */
package io.hearsay.internal.core.lifecycle;
