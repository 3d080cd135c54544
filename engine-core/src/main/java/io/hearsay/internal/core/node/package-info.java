/** This node's ID, the streams that it tracks, and the limits that follow from the size of its cluster. */
package io.hearsay.internal.core.node;
