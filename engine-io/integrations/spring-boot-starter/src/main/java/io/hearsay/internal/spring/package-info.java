/** The beans and helpers behind the Spring Boot auto-configuration. */
@NullMarked
package io.hearsay.internal.spring;

import org.jspecify.annotations.NullMarked;
