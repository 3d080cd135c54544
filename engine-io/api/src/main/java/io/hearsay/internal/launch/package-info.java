/** Validates the options of an engine, assembles the engine and runs its threads. */
package io.hearsay.internal.launch;
