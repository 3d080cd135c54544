package io.hearsay.internal.authorization;

import java.util.List;
import java.util.regex.Pattern;

import org.jspecify.annotations.NullMarked;

/**
 * Refuses rules that use the syntax of another file format. Any text can be the name of a topic, so each word of a
 * foreign comment or exception would otherwise be granted.
 */
@NullMarked
final class RuleSyntax
{
    private static final String QUOTE = "[\"'`\\p{Pi}\\p{Pf}\\u201a\\u201e]";
    private static final String COMMENT_REMEDY = "Start a comment with a space and #.";
    private static final String EXCEPTION_REMEDY = "Rules have no exceptions, so list only the names to grant.";

    private static final List<Mistake> IN_ANY_WORD = List.of(
        // Some scripts and emoji need the two joiners.
        new Mistake("[\\p{Cc}\\p{Cf}\\p{Z}&&[^\\u200c\\u200d]]|^\\p{Cf}|\\p{Cf}$",
        "contains an invisible character. Separate words by ordinary spaces."),
        new Mistake("\\$[{(]|\\{\\{|^%\\w+%$|^\\$(?!SYS\\b)[A-Z_]{2,}$",
            "contains an unresolved placeholder. Replace it with its value."),
        new Mistake("^" + QUOTE + "|" + QUOTE + "$",
        "has a quotation mark. Remove it, and write * in place of a space within a name."),
        new Mistake("[./][#+?]$", "has the wildcard of another system. Use * instead."),
        new Mistake("^(//|--|;|<!--)|^(/\\*.*)?\\*/$", "looks like a comment. " + COMMENT_REMEDY),
        new Mistake("^([!^~]|-(?![0-9]+$).)", "looks like a negation or a regular expression. " + EXCEPTION_REMEDY),
        new Mistake("^[(\\[{<][^)\\]}>]*+.?$|^[^(\\[{<]*[)\\]}>]$",
        "has a bracket. Write names without brackets, and use * as the wildcard. " + COMMENT_REMEDY));

    private static final Mistake IN_IDENTITY = new Mistake("^[^:]*[^\\w*.:-][^:]*$|[,;:]$|[,;|][\\w+.-]+://",
        "is not a single URI or DNS name. Write one rule for each identity pattern.");

    private static final Mistake IN_NAME =
        new Mistake(";", "contains a semicolon. Separate names by spaces. " + COMMENT_REMEDY);

    /** These words can be names, but would change the meaning of the words after them. */
    private static final Mistake BEFORE_NAME = new Mistake(
        "(?i)^(publish|serve|invalidate|rem|and|[\\p{P}\\p{Sm}\\p{Punct}&&[^*]]+)$|^/\\*|(?<!:)//|[#:]$" +
        "|(?<!#)#(?!#)",
        "could start a comment or a second rule. " + COMMENT_REMEDY + " If it is a name, give it a separate line.");

    /** These words can be names, but would change the meaning of the whole line. */
    private static final Mistake BESIDE_NAME = new Mistake(
        "(?i)^(not|but|except|exclude|excluding|without|unless|minus|deny|never|true|false|todo|fixme|write-tables)$|" +
        "=(deny|allow|true|false)$",
        "could be an exception or a second action. " + EXCEPTION_REMEDY + " If it is a name, give it a separate line.");

    private record Mistake(Pattern pattern, String explanation)
    {
        Mistake(final String regex, final String explanation)
        {
            this(Pattern.compile(regex), explanation);
        }

        void refuse(final String word)
        {
            if (pattern.matcher(word).find())
            {
                throw new IllegalArgumentException(
                    "The word " + word.replaceAll("[\\p{C}\\p{Z}]", "?") + " " + explanation);
            }
        }
    }

    private RuleSyntax()
    {
    }

    /** Throws an {@link IllegalArgumentException} that names an ambiguous word of a rule. */
    static void requireUnambiguous(final List<String> words)
    {
        words.forEach(word -> IN_ANY_WORD.forEach(mistake -> mistake.refuse(word)));
        IN_IDENTITY.refuse(words.get(0));
        final List<String> names = words.stream().skip(2).toList();
        if (names.size() > 1 && names.contains("*") && names.stream().anyMatch(name -> name.matches("\\p{L}.*")))
        {
            throw new IllegalArgumentException(
                "The word * grants every name, so the other words would have no effect. " + EXCEPTION_REMEDY);
        }
        for (int i = 0; i < names.size(); i++)
        {
            final String name = names.get(i);
            IN_NAME.refuse(name);
            if (i + 1 < names.size())
            {
                BEFORE_NAME.refuse(name);
            }
            if (names.size() > 1)
            {
                BESIDE_NAME.refuse(name);
            }
        }
    }
}
