/** The phases of a node, and the interface through which its components take part in them. */
package io.hearsay.internal.node.lifecycle;
