package io.hearsay.perf.scale;

/**
 * Expected spread of random gossip in a complete graph, with one call per node and round, and without loss.
 */
final class GossipModel
{
    private GossipModel()
    {
    }

    /**
     * Rounds, one way each, until push alone has reached all of n nodes: log₂ n + ln n + O(1) (B. Pittel, On spreading
     * a rumor, 1987).
     */
    static double pushRounds(final int n)
    {
        return Math.log(n) / Math.log(2) + Math.log(n);
    }

    /**
     * Rounds, there and back, until push and pull together have reached all of n nodes: log₃ n + O(ln ln n), here with
     * a factor of 1 (R. Karp, C. Schindelhauer, S. Shenker, B. Vöcking, Randomized rumor spreading, 2000).
     */
    static double pushPullRounds(final int n)
    {
        return Math.log(n) / Math.log(3) + Math.log(Math.log(n));
    }
}
