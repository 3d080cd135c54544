/** Runs the application's callbacks on threads that are isolated from the engine and from each other. */
package io.hearsay.internal.node.callback;
