/**
 * Spring Boot integration: auto-configuration of a node, annotated listeners, a health indicator and metrics. The
 * public classes of this package are part of the supported API.
 */
package io.hearsay.spring;
