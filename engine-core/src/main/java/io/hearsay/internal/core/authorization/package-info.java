/** Enforces the authorization rules on the messages that other nodes have sent. */
package io.hearsay.internal.core.authorization;
