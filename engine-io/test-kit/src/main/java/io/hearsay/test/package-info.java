/**
 * A test kit for services that use Hearsay. {@link io.hearsay.test.TestCluster} runs real nodes on a simulated network,
 * deterministically and on the test's thread.
 */
package io.hearsay.test;
