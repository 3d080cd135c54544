package io.hearsay.internal.core.options;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.hearsay.internal.core.wire.MemberTags;
import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.core.options.OptionType.LIST;
import static io.hearsay.internal.core.options.OptionType.NAME;
import static io.hearsay.internal.core.options.OptionType.PATH;
import static io.hearsay.internal.core.options.OptionType.PATHS;
import static io.hearsay.internal.core.options.OptionType.TAGS;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads the text of an {@link EngineProperty}, whatever its source. It trims the text, and refuses syntax that was
 * meant for a shell, a template or a file format, because a node would otherwise start with a wrong name or directory.
 * A value that starts with <code>literal:</code> is percent-decoded instead. That form passes through every source
 * unchanged, because it has no spaces, quotation marks or placeholders.
 */
@NullMarked
public final class OptionText
{
    private static final String LITERAL = "literal:";
    private static final Pattern PADDING = Pattern.compile("^[\\h\\v\\p{Cf}]+|[\\h\\v\\p{Cf}]+\\z");
    private static final HexFormat PERCENT = HexFormat.of().withPrefix("%").withUpperCase();
    private static final Pattern UNSAFE = Pattern.compile("[^\\w./*-]+");
    private static final Pattern ESCAPES = Pattern.compile("(?:%\\p{XDigit}{2})++");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]");
    private static final Set<OptionType> ALL = EnumSet.allOf(OptionType.class);
    private static final Set<OptionType> FREE_FORM = EnumSet.of(NAME, PATH, PATHS, LIST, TAGS);
    private static final String COMMENT = "it contains a comment. Move the comment to a separate line.";

    private static final List<Mistake> MISTAKES = List.of(
        new Mistake(ALL,
            "[$#%]\\{|\\$\\(|\\{\\{|<%|\\$[A-Z_]{2}|(?<!\\p{Alnum})\\$\\p{Alpha}|%[A-Za-z_]{3}\\w*%|@[a-z._-]+@",
            "it contains an unresolved placeholder. Define the variable, or write its value."),
        new Mistake(ALL, "\\h(#|;|!|//|/\\*|<!--)", COMMENT),
        new Mistake(EnumSet.of(NAME, PATH, PATHS, LIST), "^(#|;|//\\h)", COMMENT),
        new Mistake(ALL, "^[\"'`\u2018-\u201e]|[\"'`\u2018-\u201e]$",
            "the quotation marks would be part of the value. Remove them."),
        new Mistake(EnumSet.of(NAME, PATH, PATHS, LIST), "(?i)^(file:\\h*)?~",
            "only a shell replaces ~ with the home directory. Write the value in full."),
        new Mistake(EnumSet.of(PATH, PATHS, LIST), "(?i)^(true|false|yes|no|on|off|none|null|enabled|disabled)$",
            "this option is not a switch. Give it a value, or leave it empty to disable it."),
        new Mistake(EnumSet.of(PATH, PATHS), "(?i)^(file|classpath):",
            "this option takes a path in the file system, not a URL. Write the path without a prefix."),
        new Mistake(EnumSet.of(TAGS), "[;\\h][\\w./-]+\\h*=", "it contains a second tag. Separate tags by commas."));

    private record Mistake(Set<OptionType> types, Pattern pattern, String explanation)
    {
        Mistake(final Set<OptionType> types, final String regex, final String explanation)
        {
            this(types, Pattern.compile(regex), explanation);
        }
    }

    private OptionText()
    {
    }

    /**
     * Returns the value that an option's text stands for, in its canonical form.
     *
     * @throws IllegalArgumentException if the text is ambiguous. The message names the option.
     */
    public static String read(final EngineProperty option, final String text)
    {
        return switch (option.type())
        {
            case CHOICE, FLAG -> value(option, text).toLowerCase(Locale.ROOT);
            case TOKENS, PATHS, LIST -> String.join(",", entries(option, text));
            case TAGS -> tags(option, text);
            case TOKEN, NAME, PATH -> value(option, text);
        };
    }

    /** Reads each of an option's comma-separated entries, and omits the empty entries. */
    public static List<String> entries(final EngineProperty option, final String text)
    {
        return Arrays.stream(text.split(","))
            .map(entry -> value(option, trim(entry))).filter(entry -> !entry.isEmpty()).toList();
    }

    /** Reads a single value, which may contain commas. */
    public static String value(final EngineProperty option, final String text)
    {
        final String trimmed = trim(text);
        if (trimmed.startsWith(LITERAL))
        {
            return decode(option, trimmed);
        }

        if (CONTROL.matcher(trimmed).find())
        {
            // The text is not shown, because it may be the contents of a key file instead of its path.
            throw new IllegalArgumentException("Invalid " + option.key() + ": it contains a line break or another " +
                "control character. Remove that character." + (FREE_FORM.contains(option.type()) ?
                " To keep it, percent-encode the value after \"" + LITERAL + "\"." : ""));
        }
        for (final Mistake mistake : MISTAKES)
        {
            if (mistake.types.contains(option.type()) && mistake.pattern.matcher(trimmed).find())
            {
                throw ambiguous(option, text, mistake.explanation);
            }
        }
        if (option.type() == NAME && !trimmed.equals(text))
        {
            throw ambiguous(option, text, "it has spaces or invisible characters around it, which would be part of " +
                "the name and of the keys that are derived from it. Remove them on all nodes.");
        }
        return trimmed;
    }

    /** Returns the text that is read as exactly these tags. */
    public static String ofTags(final Map<String, String> tags)
    {
        MemberTags.encode(tags); // Validates the tags.
        return tags.entrySet().stream()
            .map(tag -> tag.getKey() + "=" + literal(tag.getValue())).collect(Collectors.joining(","));
    }

    /** Removes the whitespace and the invisible characters, such as a byte order mark, around a text. */
    public static String trim(final String text)
    {
        return PADDING.matcher(text).replaceAll("");
    }

    /** Creates the exception for a value that is probably a mistake. It shows how to keep the value regardless. */
    public static IllegalArgumentException ambiguous(
        final EngineProperty option, final String text, final String explanation)
    {
        final String shown =
            INVISIBLE.matcher(text).replaceAll(match -> "\\\\u%04x".formatted(match.group().codePointAt(0)));
        final String message = "Invalid " + option.key() + " \"" + shown + "\": " + explanation;
        return new IllegalArgumentException(FREE_FORM.contains(option.type()) ?
            message + " To keep exactly this value, write " + literal(text) + " instead." : message);
    }

    private static String tags(final EngineProperty option, final String text)
    {
        final Map<String, String> tags = new TreeMap<>();
        MemberTags.parse(trim(text)).forEach((key, value) -> tags.put(key, value(option, value)));
        return MemberTags.encode(tags);
    }

    private static String literal(final String value)
    {
        return LITERAL + UNSAFE.matcher(value).replaceAll(match -> PERCENT.formatHex(match.group().getBytes(UTF_8)));
    }

    private static String decode(final EngineProperty option, final String text)
    {
        if (ESCAPES.matcher(text).replaceAll("").contains("%"))
        {
            throw new IllegalArgumentException("Invalid " + option.key() + "=" + text +
                ": each % must be followed by two hexadecimal digits. Write a percent sign as %25.");
        }
        return ESCAPES.matcher(text.substring(LITERAL.length()))
            .replaceAll(match -> Matcher.quoteReplacement(new String(PERCENT.parseHex(match.group()), UTF_8)));
    }
}
