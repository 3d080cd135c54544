/** Finds the implementations of the public interfaces, which therefore do not depend on them. */
package io.hearsay.internal.provider;
