package io.hearsay.internal.status;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.internal.core.table.TableLimits;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The keys and values through which candidates elect the holders of roles, as COORDINATION-FORMAT.md specifies. */
@NullMarked
public final class RoleTable
{
    public static final String NAME = TableLimits.RESERVED_PREFIX + "roles";

    private static final Pattern KEY = Pattern.compile("(offer|claim)/([0-9a-f]{24})/(.+)", Pattern.DOTALL);
    private static final Pattern OFFER = Pattern.compile("([01]) (\\d{1,18}) (\\d{1,18})( .*)?", Pattern.DOTALL);
    private static final Pattern CLAIM =
        Pattern.compile("([1-8]?\\d{1,18}) (\\d{1,9}) ([01])( .*)?", Pattern.DOTALL);

    /** The upper limit of <code>peerTimeout</code>, which bounds the time for which an abandoned claim is live. */
    private static final long MAX_TIMEOUT_MS = 3_600_000;

    /** The key of an offer or a claim. */
    public record Key(boolean isClaim, String candidateId, String role)
    {
        /** Returns null for any other key. */
        public static @Nullable Key parse(final String text)
        {
            final Matcher match = KEY.matcher(text);
            return match.matches() ? new Key(match.group(1).equals("claim"), match.group(2), match.group(3)) : null;
        }
    }

    /** A candidacy. The ready offer with the lowest rank, and then with the earliest creation, takes a vacant role. */
    public record Offer(boolean isReady, long rankMs, long createdMs)
    {
        /** Returns null for a value that is absent or malformed. */
        public static @Nullable Offer parse(final @Nullable String text)
        {
            final Matcher match = OFFER.matcher(text == null ? "" : text);
            return match.matches() ? new Offer(
                match.group(1).equals("1"), Long.parseLong(match.group(2)), Long.parseLong(match.group(3))) : null;
        }

        public String format()
        {
            return (isReady ? "1 " : "0 ") + rankMs + " " + createdMs;
        }
    }

    /**
     * A candidate's claim to a role.
     *
     * @param term is 0 until the candidate holds the role.
     * @param timeoutMs the candidate's <code>peerTimeout</code>, from which its lease is derived.
     * @param noticesExit is true if the candidate stops holding the role as soon as its engine's process ends.
     */
    public record Claim(long term, long timeoutMs, boolean noticesExit)
    {
        /** Returns null for a value that is absent or malformed. */
        public static @Nullable Claim parse(final @Nullable String text)
        {
            final Matcher match = CLAIM.matcher(text == null ? "" : text);
            return match.matches() && Long.parseLong(match.group(2)) <= MAX_TIMEOUT_MS ? new Claim(
                Long.parseLong(match.group(1)), Long.parseLong(match.group(2)), match.group(3).equals("1")) : null;
        }

        public String format()
        {
            return String.join(" ", Long.toString(term), Long.toString(timeoutMs), noticesExit ? "1" : "0");
        }
    }

    private RoleTable()
    {
    }

    public static String offerKey(final String candidateId, final String role)
    {
        return "offer/" + candidateId + "/" + role;
    }

    public static String claimKey(final String candidateId, final String role)
    {
        return "claim/" + candidateId + "/" + role;
    }

    public static String fenceKey(final String role)
    {
        return "fence/" + role;
    }
}
