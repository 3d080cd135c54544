/** Requests, responses and the notices that share their reserved topics. */
package io.hearsay.internal.client.request;
