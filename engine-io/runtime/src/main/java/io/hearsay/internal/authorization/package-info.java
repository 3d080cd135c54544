/** Parses the authorization rules, which the engine and its clients both apply. */
package io.hearsay.internal.authorization;
