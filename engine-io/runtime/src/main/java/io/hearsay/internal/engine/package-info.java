/**
 * Runs the gossip protocol on behalf of shared-memory clients. {@link EngineAgent} wraps the protocol's duty cycle with
 * command processing, heartbeats, error logging and the release of resources.
 * <p>
 * Classes are confined to the agent thread unless documented otherwise. This package does not depend on the UDP
 * transport or the launcher.
 */
package io.hearsay.internal.engine;
