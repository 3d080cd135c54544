/**
 * The allocation-free polling API, on which {@link io.hearsay.Hearsay} is built. Launch a
 * {@link io.hearsay.engine.GossipEngine} and attach a {@link io.hearsay.engine.GossipClient}, which publishes and polls
 * buffers through shared memory from the same process or another process. {@link io.hearsay.engine.SharedTable}
 * provides the replicated tables.
 * <p>
 * Each type documents its thread safety. A timeout is a number and a unit, so that passing it does not allocate.
 */
@NullMarked
package io.hearsay.engine;

import org.jspecify.annotations.NullMarked;
