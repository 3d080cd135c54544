/**
 * Table replication by anti-entropy. Nodes compare digests of hash buckets and transfer the entries of the buckets that
 * differ. The <code>table</code> package stores and merges the entries.
 */
package io.hearsay.internal.core.replication;
