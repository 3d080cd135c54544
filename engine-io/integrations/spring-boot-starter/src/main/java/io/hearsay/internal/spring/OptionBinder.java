package io.hearsay.internal.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

import io.hearsay.HearsayBuilder;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.options.OptionText;
import io.hearsay.internal.core.options.OptionType;
import io.hearsay.internal.core.wire.MemberTags;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.unit.DataSize;

/**
 * Reads engine options with Spring Boot's binder, and converts them to the text that {@link HearsayBuilder#option}
 * takes. It binds one property source at a time, because a binder for all sources would prefer a text in any source to
 * a list in a source of higher precedence.
 */
@NullMarked
public final class OptionBinder
{
    private final List<ConfigurationPropertySource> sources = new ArrayList<>();
    private final PlaceholdersResolver placeholders;

    OptionBinder(final Environment environment)
    {
        ConfigurationPropertySources.get(environment).forEach(sources::add);
        placeholders = new PropertySourcesPlaceholdersResolver(environment);
    }

    /** Returns the type that the binder converts a property to, which is String if the engine parses it. */
    public static Class<?> typeOf(final EngineProperty option)
    {
        return switch (option)
        {
            case TRANSPORT -> HearsayBuilder.Transport.class;
            case JOURNAL_SYNC -> HearsayBuilder.JournalSync.class;
            default -> option.type() == OptionType.FLAG ? Boolean.class : String.class;
        };
    }

    /** Returns the type that the binder converts a numeric property to. */
    public static Class<?> typeOf(final EngineOption option)
    {
        return switch (option.unit())
        {
            case COUNT -> Integer.class;
            case BYTES -> DataSize.class;
            case TIME -> Duration.class;
        };
    }

    /** Returns a binder for all sources that ignores the whitespace around values. */
    Binder trimming()
    {
        return trimming(sources);
    }

    /** Returns the text of an option, or null if the builder already has the right value. */
    @Nullable String text(final EngineProperty option)
    {
        final ConfigurationPropertyName name = HearsayOptions.name(option.key());
        if (option == EngineProperty.TAGS)
        {
            return tags(name);
        }

        final Class<?> type = typeOf(option);
        return prevailing(name, source ->
        {
            final String text = text(source, name);
            if (text == null && option.type().hasEntries())
            {
                return list(source, name);
            }
            return text == null || type == String.class ? text : convert(source, name, type, text);
        });
    }

    /** Returns the text of a numeric option, or null if the builder already has the right value. */
    @Nullable String text(final EngineOption option)
    {
        final ConfigurationPropertyName name = HearsayOptions.name(option.key());
        return prevailing(name, source -> typedText(source, name, typeOf(option)));
    }

    private @Nullable String typedText(
        final ConfigurationPropertySource source, final ConfigurationPropertyName name, final Class<?> type)
    {
        final String text = text(source, name);
        // Spring would read a number without a unit as milliseconds, so journal-age=7 would empty the journal.
        if (text == null || OptionText.trim(text).matches("[+-]?[0-9]+"))
        {
            return text;
        }
        return convert(source, name, type, text);
    }

    private String convert(
        final ConfigurationPropertySource source,
        final ConfigurationPropertyName name,
        final Class<?> type,
        final String text)
    {
        try
        {
            final BindResult<?> result = trimming(List.of(source)).bind(name, Bindable.of(type));
            return result.isBound() ? format(result.get()) : text;
        }
        catch (final BindException ignore)
        {
            return text; // The builder accepts its own units, such as 64m, or reports the values that it expects.
        }
    }

    private static String format(final Object value)
    {
        if (value instanceof Duration duration)
        {
            return TimeUnit.NANOSECONDS.convert(duration) + "ns";
        }
        return String.valueOf(value instanceof DataSize size ? size.toBytes() : value);
    }

    /** A system property that overrides no other source is left to the builder, whose setters take precedence. */
    private @Nullable String prevailing(
        final ConfigurationPropertyName name, final Function<ConfigurationPropertySource, @Nullable String> reader)
    {
        for (final ConfigurationPropertySource source : sources)
        {
            final String text = reader.apply(source);
            if (text != null)
            {
                return !isSystem(source) || overridesApplication(source, name) ? text : null;
            }
        }
        return null;
    }

    /** Merges the entries of maps by key, down to the first text or list, which stands for all remaining tags. */
    private @Nullable String tags(final ConfigurationPropertyName name)
    {
        final Map<String, String> tags = new TreeMap<>();
        final Set<String> relaxed = new HashSet<>();
        for (final ConfigurationPropertySource source : sources)
        {
            String text = text(source, name);
            if (descendants(source, name).anyMatch(child -> child.isNumericIndex(name.getNumberOfElements())))
            {
                text = list(source, name);
            }
            else if (descendants(source, name).findAny().isPresent())
            {
                trimming(List.of(source)).bind(name, Bindable.mapOf(String.class, String.class))
                    .ifBound(entries -> entries.forEach((key, value) -> addTag(tags, relaxed, key, value)));
            }

            if (source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)
            {
                relaxed.addAll(tags.keySet());
            }

            if (text != null)
            {
                final boolean isLeftToBuilder = isSystem(source) && !overridesApplication(source, name);
                if (tags.isEmpty())
                {
                    return isLeftToBuilder ? null : text;
                }
                MemberTags.parse(text).forEach((key, value) -> addTag(tags, relaxed, key, value));
                break;
            }
        }
        return tags.isEmpty() ? null : MemberTags.encode(tags);
    }

    /**
     * Adds a tag unless an earlier source has set it. The name of an environment variable has neither letter case nor
     * hyphens, so a tag from the environment takes the spelling of the tag that it overrides.
     */
    private static void addTag(
        final Map<String, String> tags, final Set<String> relaxed, final String key, final String value)
    {
        final String uniform = key.toLowerCase(Locale.ROOT).replaceAll("[-_.]", "");
        final String overriding = relaxed.stream().filter(name -> name.replaceAll("[-_.]", "").equals(uniform))
            .findFirst().orElse(null);
        tags.putIfAbsent(key, overriding == null || tags.containsKey(key) ? value : tags.remove(overriding));
        relaxed.remove(overriding);
    }

    /** Logs the override, because a JVM's options are often maintained apart from the application's files. */
    private boolean overridesApplication(final ConfigurationPropertySource system, final ConfigurationPropertyName name)
    {
        final boolean isOverriding = sources.stream().skip(sources.indexOf(system) + 1L).anyMatch(source ->
            source.getConfigurationProperty(name) != null || isList(source, name) ||
            name.equals(HearsayOptions.TAGS) && descendants(source, name).findAny().isPresent());
        if (isOverriding)
        {
            System.getLogger("io.hearsay").log(System.Logger.Level.WARNING, "The application's value of " + name +
                " is not used, because a system property overrides it.");
        }
        return isOverriding;
    }

    private @Nullable String text(final ConfigurationPropertySource source, final ConfigurationPropertyName name)
    {
        final String text =
            new Binder(List.of(source), placeholders).bind(name, Bindable.of(String.class)).orElse(null);
        return text != null && isSystem(source) ? text.trim() : text;
    }

    private @Nullable String list(final ConfigurationPropertySource source, final ConfigurationPropertyName name)
    {
        return new Binder(List.of(source), placeholders).bind(name, Bindable.listOf(String.class))
            .map(entries -> String.join(",", entries)).orElse(null);
    }

    private Binder trimming(final List<ConfigurationPropertySource> chosen)
    {
        return new Binder(chosen, value ->
        {
            final Object resolved = placeholders.resolvePlaceholders(value);
            return resolved instanceof String text ? OptionText.trim(text) : resolved;
        });
    }

    private static boolean isList(final ConfigurationPropertySource source, final ConfigurationPropertyName name)
    {
        return source.getConfigurationProperty(name.append("[0]")) != null;
    }

    private static Stream<ConfigurationPropertyName> descendants(
        final ConfigurationPropertySource source, final ConfigurationPropertyName name)
    {
        return source instanceof IterableConfigurationPropertySource names ?
            names.stream().filter(name::isAncestorOf) : Stream.empty();
    }

    private static boolean isSystem(final ConfigurationPropertySource source)
    {
        return HearsayOptions.isNamed(source, StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }
}
