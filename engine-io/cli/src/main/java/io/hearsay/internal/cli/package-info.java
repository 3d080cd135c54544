/**
 * The command-line interface, whose entry point is {@link HearsayCommand}. The commands run a node, publish and read
 * messages and tables, manage keys, show status and metrics, and inspect journals.
 */
package io.hearsay.internal.cli;
