/** The JSON lines that the commands and the gateway write and read. */
package io.hearsay.internal.cli.json;
