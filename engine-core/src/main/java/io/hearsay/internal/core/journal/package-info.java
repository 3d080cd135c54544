/**
 * The protocol's side of the journal: copies messages, tables and members to it, and restores them after a restart. The
 * runtime module implements the files.
 */
package io.hearsay.internal.core.journal;
