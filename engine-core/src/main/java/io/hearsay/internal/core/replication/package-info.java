/**
 * Table replication by anti-entropy. Table entries are grouped into buckets by key hash. Nodes compare the digests of
 * these buckets and transfer the entries of the buckets that differ. The <code>table</code> package stores and merges
 * the entries.
 */
package io.hearsay.internal.core.replication;
