/** The decisions that differ between a shared key and certificates, and the permissions of each identity. */
package io.hearsay.internal.core.security;
