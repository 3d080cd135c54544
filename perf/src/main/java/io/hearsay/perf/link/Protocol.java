package io.hearsay.perf.link;

/**
 * The protocols that the benchmarks compare.
 */
enum Protocol
{
    HEARSAY, TCP, AERON, JGROUPS
}
