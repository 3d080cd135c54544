/** Signs and verifies broadcasts with Merkle trees, so that nodes with different identities can relay them. */
package io.hearsay.internal.core.security.signing;
