/** Copies the state of the other components to the gauges and status tables that monitoring tools read. */
package io.hearsay.internal.core.status;
