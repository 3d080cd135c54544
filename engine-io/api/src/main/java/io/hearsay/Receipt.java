package io.hearsay;

/**
 * An immutable confirmation that every live member has a message or table write.
 *
 * @see Topic#publish
 */
public interface Receipt
{
    /**
     * Returns the number of members that had the message in memory when its delivery was confirmed. During a network
     * partition, the count covers only the members that the publisher can reach. A minority gets no receipts.
     *
     * @return the number of members, including the publisher, which is at least <code>hearsay.minMembers</code>.
     */
    int memberCount();
}
