package io.hearsay;

/**
 * An immutable confirmation that every live member has a message or table write.
 *
 * @see Hearsay#publish
 */
public final class Receipt
{
    private final int memberCount;

    Receipt(final int memberCount)
    {
        this.memberCount = memberCount;
    }

    /**
     * Returns the number of members that had the message in memory when its delivery was confirmed. During a network
     * partition, the count covers only the members that the publisher can reach.
     *
     * @return the number of members, including the publisher, which is at least <code>hearsay.minMembers</code>.
     */
    public int memberCount()
    {
        return memberCount;
    }

    @Override
    public String toString()
    {
        return "confirmed by " + memberCount + (memberCount == 1 ? " member" : " members");
    }
}
