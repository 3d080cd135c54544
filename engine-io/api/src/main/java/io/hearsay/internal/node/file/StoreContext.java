package io.hearsay.internal.node.file;

import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;

import io.hearsay.Member;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.Warning;
import org.jspecify.annotations.NullMarked;

/**
 * The state that all files of a store share.
 *
 * @param holderId the ID of this opening of the store.
 * @param isWanted selects the names of the files to fetch.
 * @param members  the live members by their node IDs.
 * @param served   the replicas by their versions, which the endpoint's handler reads on another thread.
 * @param buffer   has the length of a chunk, and belongs to the agent's thread.
 */
@NullMarked
record StoreContext(
    String name,
    long holderId,
    Predicate<String> isWanted,
    StoreDirectory directory,
    Catalog catalog,
    ChunkClient client,
    Map<Long, Member> members,
    Map<String, Replica> served,
    Conditions conditions,
    Random random,
    byte[] buffer)
{
    String describe(final String file)
    {
        return "file \"" + file + "\" of the store \"" + name + "\"";
    }

    /** Raises a lasting condition of a file, or clears it if the problem is empty. */
    void setCondition(final Warning.Code code, final String file, final String problem)
    {
        final long subject = (name + "/" + file).hashCode();
        if (problem.isEmpty())
        {
            conditions.clear(code, subject);
        }
        else if (!conditions.isRaised(code, subject, problem.hashCode()))
        {
            final String text = "Cannot update the " + describe(file) + ". " + problem + " " + code.remedy();
            conditions.raise(new Warning(code, text).about(subject), problem.hashCode());
        }
    }
}
