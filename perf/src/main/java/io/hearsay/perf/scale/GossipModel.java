package io.hearsay.perf.scale;

/**
 * Theoretical dissemination times for random gossip in a lossless, fully connected network, in which each node contacts
 * one peer per round.
 */
final class GossipModel
{
    private GossipModel()
    {
    }

    /**
     * Returns the expected number of one-way rounds for push gossip to reach n nodes: log₂ n + ln n + O(1) (B. Pittel,
     * On spreading a rumor, 1987).
     */
    static double pushRounds(final int n)
    {
        return Math.log(n) / Math.log(2) + Math.log(n);
    }

    /**
     * Returns the expected number of round trips for push-pull gossip to reach n nodes: log₃ n + O(ln ln n), assuming a
     * constant factor of 1 (R. Karp, C. Schindelhauer, S. Shenker, B. Vöcking, Randomized rumor spreading, 2000).
     */
    static double pushPullRounds(final int n)
    {
        return Math.log(n) / Math.log(3) + Math.log(Math.log(n));
    }
}
