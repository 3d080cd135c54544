/** The differences between operating systems. The package is in this module because no lower module accesses files. */
package io.hearsay.internal.platform;
