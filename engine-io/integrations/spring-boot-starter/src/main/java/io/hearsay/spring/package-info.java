/**
 * Spring Boot integration: auto-configuration of a node, annotated listeners, a health indicator and metrics. The
 * public classes of this package are part of the supported API.
 */
@NullMarked
package io.hearsay.spring;

import org.jspecify.annotations.NullMarked;
