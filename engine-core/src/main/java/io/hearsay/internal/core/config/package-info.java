/**
 * Engine options and their values. Each option is declared once, in {@link EngineOption} or {@link EngineProperty}.
 * This package does not read files, system properties or environment variables.
 */
package io.hearsay.internal.core.config;
