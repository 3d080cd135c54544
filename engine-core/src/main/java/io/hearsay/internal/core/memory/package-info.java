/** Access to memory whose bounds have already been checked. */
package io.hearsay.internal.core.memory;
