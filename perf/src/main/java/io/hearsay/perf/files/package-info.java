/** Measures the file store on real processes against the object store of NATS, and in virtual time on many nodes. */
package io.hearsay.perf.files;
