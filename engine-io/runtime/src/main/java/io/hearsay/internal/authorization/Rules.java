package io.hearsay.internal.authorization;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.AuthorizationRules;
import io.hearsay.internal.core.spi.Permissions;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.crypto.certificate.IdentityPattern;

/**
 * The contents of an authorization file. Each line that is not empty or a comment grants one action:
 * <pre>
 *  identity-pattern  publish | serve | invalidate  name-pattern ...
 *  identity-pattern  write-tables
 * </pre>
 */
public final class Rules implements AuthorizationRules
{
    /** The maximum length of a file in bytes. */
    public static final int MAX_LENGTH = 1024 * 1024;

    private static final int MAX_CACHED_IDENTITIES = 4_096;
    private static final Permissions NONE = new Permissions(List.of(), List.of(), List.of(), false);

    private final List<Rule> rules;
    private final boolean hasTableWriters;
    private final Map<String, Permissions> permissionsByIdentity = new ConcurrentHashMap<>();

    private enum Action
    {
        PUBLISH("publish"), SERVE("serve"), INVALIDATE("invalidate"), WRITE_TABLES("write-tables");

        private final String word;

        Action(final String word)
        {
            this.word = word;
        }
    }

    private record Rule(IdentityPattern identity, Action action, List<String> names)
    {
    }

    private Rules(final List<Rule> rules)
    {
        this.rules = rules;
        hasTableWriters = rules.stream().anyMatch(rule -> rule.action == Action.WRITE_TABLES);
    }

    /**
     * Parses the text of a file.
     *
     * @throws IllegalArgumentException if the text is invalid. The message is a clause that names the line.
     */
    public static Rules parse(final String text)
    {
        return parse(text, RuleSyntax::requireUnambiguous);
    }

    /** Parses the text that an engine has stored for its clients, which must apply whatever that engine enforces. */
    public static Rules parseStored(final String text)
    {
        return parse(text, words -> {});
    }

    private static Rules parse(final String text, final Consumer<List<String>> check)
    {
        final List<Rule> rules = new ArrayList<>();
        final List<String> lines = text.lines().map(line -> line.replaceFirst("^\\uFEFF", "")).toList();
        for (int i = 0; i < lines.size(); i++)
        {
            final List<String> words = Arrays.stream(lines.get(i).split("\\s+"))
                .filter(word -> !word.isEmpty()).takeWhile(word -> !word.startsWith("#")).toList();
            try
            {
                if (!words.isEmpty())
                {
                    check.accept(words);
                    rules.add(parseRule(words));
                }
            }
            catch (final IllegalArgumentException ex)
            {
                throw new IllegalArgumentException("line " + (i + 1) + " is invalid. " + ex.getMessage(), ex);
            }
        }
        if (rules.isEmpty())
        {
            // A file is empty for a moment while an editor rewrites it, which must not deny everything.
            throw new IllegalArgumentException("it has no rule. Add one, such as \"** publish *\".");
        }
        return new Rules(rules);
    }

    private static Rule parseRule(final List<String> words)
    {
        final Action action = Arrays.stream(Action.values())
            .filter(known -> words.size() > 1 && known.word.equalsIgnoreCase(words.get(1))).findAny()
            .orElseThrow(() -> new IllegalArgumentException(
                "Expected an identity pattern followed by publish, serve, invalidate or write-tables, " +
                "or a comment that starts with #."));
        final List<String> names = words.subList(2, words.size());
        if (names.isEmpty() != (action == Action.WRITE_TABLES))
        {
            throw new IllegalArgumentException(names.isEmpty() ?
                "Expected at least one name pattern after " + action.word + "." :
                "The action write-tables applies to all tables, and takes no names.");
        }
        if (names.stream().anyMatch(name -> name.length() > TopicPrefix.MAX_NAME_LENGTH || name.contains(",")))
        {
            throw new IllegalArgumentException("Separate name patterns by spaces instead of commas, and use at most " +
                TopicPrefix.MAX_NAME_LENGTH + " characters for each.");
        }
        return new Rule(IdentityPattern.of(words.get(0)), action, names);
    }

    @Override
    public Permissions permissionsOf(final String identity)
    {
        final Permissions cached = identity == null ? NONE : permissionsByIdentity.get(identity);
        return cached != null ? cached : resolve(identity);
    }

    @Override
    public boolean hasTableWriters()
    {
        return hasTableWriters;
    }

    private Permissions resolve(final String identity)
    {
        final List<Rule> granted = rules.stream().filter(rule -> rule.identity.matches(identity)).toList();
        final Permissions permissions = new Permissions(
            names(granted, Action.PUBLISH), names(granted, Action.INVALIDATE), names(granted, Action.SERVE),
            granted.stream().anyMatch(rule -> rule.action == Action.WRITE_TABLES));
        if (permissionsByIdentity.size() >= MAX_CACHED_IDENTITIES)
        {
            permissionsByIdentity.clear();
        }
        permissionsByIdentity.put(identity, permissions);
        return permissions;
    }

    private static List<String> names(final List<Rule> rules, final Action action)
    {
        return rules.stream().filter(rule -> rule.action == action).flatMap(rule -> rule.names.stream()).toList();
    }
}
