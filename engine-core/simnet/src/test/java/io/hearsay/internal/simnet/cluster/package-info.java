/**
 * Runs real gossip agents on the simulated network. Ledgers and oracles check every delivery, gap and receipt, so that
 * each scenario test also checks the protocol's invariants.
 */
package io.hearsay.internal.simnet.cluster;
