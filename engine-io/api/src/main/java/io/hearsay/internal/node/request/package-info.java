/** Endpoints: requests, responses and one-way messages between two members. */
package io.hearsay.internal.node.request;
