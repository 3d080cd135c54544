/**
 * A test kit for services that use Hearsay. {@link io.hearsay.test.TestCluster} runs real nodes on a simulated network,
 * deterministically and on the test's thread.
 */
@NullMarked
package io.hearsay.test;

import org.jspecify.annotations.NullMarked;
