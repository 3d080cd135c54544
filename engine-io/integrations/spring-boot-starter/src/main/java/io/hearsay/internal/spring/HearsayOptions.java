package io.hearsay.internal.spring;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.launch.EngineInputs;
import io.hearsay.internal.node.NodeBuilder;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.StringUtils;

/**
 * Maps Spring application properties to engine options, with Spring Boot's relaxed binding.
 */
public final class HearsayOptions
{
    static final String ENABLED = "hearsay.enabled";
    static final String PASSPHRASE = "hearsay.passphrase";
    static final ConfigurationPropertyName TAGS = name(EngineProperty.TAGS.key());

    private static final String HIBERNATE_CACHE = "spring.jpa.properties.hibernate.cache.";
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("hearsay");
    private static final ConfigurationPropertyName CACHE = PREFIX.append("cache");

    /**
     * Properties files keep trailing comments and whitespace in a value, and configuration trees keep all lines. A
     * leading comment marker counts only in text with spaces, because generated passwords can start with any symbol.
     */
    private static final Pattern AMBIGUOUS_PASSPHRASE = Pattern.compile(
        "^\\h|\\h$|[\\p{Cc}\\p{Cf}\\v\\ufffd]|\\h(#|;|//|/\\*|--|<!--)|^\\p{Punct}.*\\h|^[\"'].*[\"']$");

    /** The Spring property names of the engine options, such as {@code hearsay.node-name}. */
    private static final Set<ConfigurationPropertyName> NAMES = Stream.concat(
        Arrays.stream(EngineProperty.values()).map(EngineProperty::key),
        Arrays.stream(EngineOption.values()).map(EngineOption::key))
        .map(HearsayOptions::name).collect(Collectors.toSet());

    private static final Set<ConfigurationPropertyName> LISTS = Arrays.stream(EngineProperty.values())
        .filter(option -> option.type().hasEntries()).map(option -> name(option.key())).collect(Collectors.toSet());

    /** Matches unless {@code hearsay.enabled} is false, in any of Spring's spellings. */
    public static final class Enabled implements Condition
    {
        @Override
        public boolean matches(final ConditionContext context, final AnnotatedTypeMetadata metadata)
        {
            return isEnabled(context.getEnvironment());
        }
    }

    /** Matches if {@link Enabled} does not. */
    public static final class Disabled implements Condition
    {
        @Override
        public boolean matches(final ConditionContext context, final AnnotatedTypeMetadata metadata)
        {
            return !isEnabled(context.getEnvironment());
        }
    }

    private HearsayOptions()
    {
    }

    public static ConfigurationPropertyName name(final String key)
    {
        return ConfigurationPropertyName.of(key.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT));
    }

    /** Returns the configured builder. The beans that it uses, such as a connection pool, will outlive the node. */
    public static HearsayBuilder builder(final ConfigurableApplicationContext context)
    {
        final HearsayBuilder builder = context.getBeanProvider(HearsayBuilder.class).getIfAvailable(Hearsay::builder);
        for (final String name : context.getBeanNamesForType(HearsayBuilder.class, true, false))
        {
            context.getBeanFactory().registerDependentBean(name, "hearsay");
        }
        apply(context.getEnvironment(), builder);
        return builder;
    }

    /**
     * Copies the application's {@code hearsay.*} properties to the builder.
     *
     * @throws IllegalArgumentException if a property is unknown or its value is out of range.
     */
    public static void apply(final ConfigurableEnvironment environment, final HearsayBuilder builder)
    {
        ConfigurationPropertySources.get(environment).forEach(HearsayOptions::requireKnown);
        final boolean isStandalone = TestNodes.isStandalone(environment);
        final Map<String, String> overrides = isStandalone ? TestNodes.overrides(environment) : Map.of();
        Binder.get(environment).bind(PASSPHRASE, String.class).map(HearsayOptions::requireUnambiguous)
            .ifBound(passphrase -> setPassphrase(builder, passphrase));
        final OptionBinder binder = new OptionBinder(environment);
        Arrays.stream(EngineProperty.values()).filter(option -> !overrides.containsKey(option.key()))
            .forEach(option -> set(builder, option.key(), binder.text(option)));
        Arrays.stream(EngineOption.values()).filter(option -> !overrides.containsKey(option.key()))
            .forEach(option -> set(builder, option.key(), binder.text(option)));
        if (isStandalone)
        {
            overrides.forEach(builder::option);
            TestNodes.isolate(environment, NodeBuilder.of(builder));
        }
    }

    static boolean isEnabled(final Environment environment)
    {
        return new OptionBinder(environment).trimming().bind(ENABLED, Boolean.class).orElse(true);
    }

    /** Turns off Hibernate's second-level cache if Hearsay provides it. */
    public static void disableHibernateCache(final ConfigurableEnvironment environment)
    {
        if (providesHibernateCache(environment))
        {
            environment.getPropertySources().addFirst(
                new MapPropertySource("hearsayDisabled", Map.of(HIBERNATE_CACHE + "use_second_level_cache", "false")));
        }
    }

    static boolean providesHibernateCache(final Environment environment)
    {
        return environment.getProperty(HIBERNATE_CACHE + "region.factory_class", "").contains("hearsay");
    }

    /** Reads the settings of the caches. */
    public static CacheSettings cacheSettings(final Environment environment)
    {
        final Binder binder = new OptionBinder(environment).trimming();
        return new CacheSettings(
            Objects.requireNonNullElse(cacheSpec(environment), CacheSettings.DEFAULT_SPEC),
            binder.bind(CacheSettings.SPECS, Bindable.mapOf(String.class, String.class)).orElse(Map.of()),
            binder.bind(CacheSettings.AWAIT, Duration.class).orElse(Duration.ZERO));
    }

    /** Returns the specification that the properties give all caches, or null. */
    public static String cacheSpec(final Environment environment)
    {
        return Stream.of(CacheSettings.SPEC, "spring.cache.caffeine.spec").map(environment::getProperty)
            .filter(StringUtils::hasText).findFirst().orElse(null);
    }

    /** The setter would override a key source among the system properties, so the builder has to see the conflict. */
    private static void setPassphrase(final HearsayBuilder builder, final String passphrase)
    {
        if (!passphrase.isEmpty())
        {
            builder.passphrase(passphrase);
            EngineInputs.KEY_OPTIONS.forEach(option -> set(builder, option.key(), System.getProperty(option.key())));
        }
    }

    private static void set(final HearsayBuilder builder, final String key, final String text)
    {
        if (text != null)
        {
            builder.option(key, text);
        }
    }

    /**
     * Rejects unknown {@code hearsay.*} properties. Environment variables are not checked, because unrelated variables
     * can have the same prefix. For example, Kubernetes sets HEARSAY_PORT if a service is named "hearsay".
     */
    private static void requireKnown(final ConfigurationPropertySource source)
    {
        if (source instanceof IterableConfigurationPropertySource names &&
            !isNamed(source, StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME))
        {
            names.filter(CACHE::isAncestorOf).forEach(name -> CacheSettings.requireKnown(name.toString()));
            if (!isNamed(source, StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
            {
                names.filter(name -> PREFIX.isAncestorOf(name) && !CACHE.isAncestorOf(name) && !TAGS.isAncestorOf(name))
                    .forEach(HearsayOptions::requireOption);
            }
        }
    }

    private static void requireOption(final ConfigurationPropertyName name)
    {
        if (name.isNumericIndex(name.getNumberOfElements() - 1))
        {
            requireOption(name.getParent());
            if (!LISTS.contains(name.getParent()))
            {
                throw new IllegalArgumentException(
                    "Property " + name.getParent() + " is a list, but takes a single value. Write only that value.");
            }
        }
        else if (!NAMES.contains(name) && !List.of(ENABLED, PASSPHRASE).contains(name.toString()))
        {
            EngineProperty.requireKnown(
                PREFIX.isParentOf(name) ? EngineOption.PREFIX + name.getLastElement(Form.ORIGINAL) : name.toString());
        }
    }

    private static String requireUnambiguous(final String passphrase)
    {
        if (AMBIGUOUS_PASSPHRASE.matcher(passphrase).find())
        {
            throw new IllegalArgumentException(
                "Property " + PASSPHRASE + " is ambiguous, because it appears to include a comment, quotation " +
                "marks, surrounding whitespace or invisible characters such as a line break. Remove them, or use " +
                "hearsay.passphrase-file.");
        }

        return passphrase;
    }

    static boolean isNamed(final ConfigurationPropertySource source, final String name)
    {
        return source.getUnderlyingSource() instanceof PropertySource<?> origin && origin.getName().equals(name);
    }
}
