/** The rates to which slow listeners limit their publishers: their format, and the publishers' token buckets. */
package io.hearsay.internal.pacing;
