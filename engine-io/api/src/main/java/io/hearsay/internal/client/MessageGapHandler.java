package io.hearsay.internal.client;

import io.hearsay.engine.GapHandler;

/**
 * A gap handler that is not notified of undeliverable requests and responses. A requester learns of such a loss when
 * its request fails.
 */
public interface MessageGapHandler extends GapHandler
{
}
