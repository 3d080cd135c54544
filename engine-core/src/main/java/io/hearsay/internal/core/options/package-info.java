/** The declarations, units and values of the engine's options, and the fixed protocol parameters. */
package io.hearsay.internal.core.options;
