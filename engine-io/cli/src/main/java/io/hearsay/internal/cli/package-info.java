/**
 * The command line, {@link HearsayCommand}. Its commands run a node, publish and read messages and tables, manage keys
 * and trust lists, show status and metrics, and inspect journals and datagrams. Only this package needs the optional
 * picocli dependency.
 */
package io.hearsay.internal.cli;
