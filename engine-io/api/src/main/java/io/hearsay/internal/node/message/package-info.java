/** The encoding of values, and the messages that listeners and request handlers receive. */
package io.hearsay.internal.node.message;
