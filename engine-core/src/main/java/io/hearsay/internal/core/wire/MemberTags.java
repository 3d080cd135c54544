package io.hearsay.internal.core.wire;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Converts a member's tags to and from their text form, such as <code>role=pricing,zone=a</code>. */
public final class MemberTags
{
    /** The maximum length of the text form in bytes. */
    public static final int MAX_LENGTH = 512;

    private static final Pattern TAG = Pattern.compile("([A-Za-z0-9_./-]+)=([^,\\p{Cntrl}]*)");

    private MemberTags()
    {
    }

    /**
     * Returns the text form of the given tags, sorted by key.
     *
     * @throws IllegalArgumentException if a tag is invalid, or the text is longer than {@link #MAX_LENGTH}.
     */
    public static String encode(final Map<String, String> tags)
    {
        final StringJoiner joiner = new StringJoiner(",");
        new TreeMap<>(tags).forEach((key, value) ->
        {
            final String tag = key + "=" + Objects.requireNonNull(value, "value");
            final Matcher matcher = TAG.matcher(tag);
            if (!matcher.matches() || !matcher.group(1).equals(key))
            {
                throw invalid(tag);
            }
            joiner.add(tag);
        });

        final int length = joiner.toString().getBytes(UTF_8).length;
        if (length > MAX_LENGTH)
        {
            throw new IllegalArgumentException(
                "The member tags are " + length + " bytes long. Shorten them to at most " + MAX_LENGTH + " bytes.");
        }
        return joiner.toString();
    }

    /**
     * Parses configured tags. Spaces around keys and values are ignored, and so are empty entries.
     *
     * @throws IllegalArgumentException if a tag has no value or occurs twice.
     */
    public static Map<String, String> parse(final String text)
    {
        final Map<String, String> tags = new TreeMap<>();
        for (final String tag : text.split(","))
        {
            final Matcher matcher = TAG.matcher(tag.strip().replaceFirst("\\s*=\\s*", "="));
            if (!tag.isBlank() && (!matcher.matches() || tags.put(matcher.group(1), matcher.group(2)) != null))
            {
                throw invalid(tag);
            }
        }
        return tags;
    }

    /** Decodes the tags of another member. Skips invalid tags, and returns no tags if the text is too long. */
    static Map<String, String> decode(final String text)
    {
        if (text.isEmpty() || text.length() > MAX_LENGTH)
        {
            return Map.of();
        }

        final Map<String, String> tags = new TreeMap<>();
        for (final String tag : text.split(","))
        {
            final Matcher matcher = TAG.matcher(tag);
            if (matcher.matches())
            {
                tags.put(matcher.group(1), matcher.group(2));
            }
        }
        return Collections.unmodifiableMap(tags);
    }

    private static IllegalArgumentException invalid(final String tag)
    {
        return new IllegalArgumentException("Invalid member tag \"" + tag.replaceAll("\\p{C}", "?") +
            "\" (hearsay.tags). Use key=value, with " +
            "a unique key of letters, digits or the characters _./- and a value without commas or control characters.");
    }
}
