/** Topics and their subscriptions, including durable subscriptions and replays from the journal. */
package io.hearsay.internal.node.topic;
