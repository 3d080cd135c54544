package io.hearsay.internal.codec;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.NullMarked;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.type.LogicalType;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/** Applies the {@link DecodingRules} to Jackson 3. Keep it consistent with {@link Jackson2Rules}. */
@NullMarked
@SuppressWarnings("serial")
final class Jackson3Rules extends ValueDeserializerModifier
{
    @Override
    public BeanDeserializerBuilder updateBuilder(
        final DeserializationConfig config,
        final BeanDescription.Supplier description,
        final BeanDeserializerBuilder builder)
    {
        builder.setValueInstantiator(Jackson3Constructor.replace(builder.getValueInstantiator()));
        return builder;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        final DeserializationConfig config,
        final BeanDescription.Supplier description,
        final ValueDeserializer<?> deserializer)
    {
        if (deserializer.logicalType() == LogicalType.Integer)
        {
            return new WholeNumbers(deserializer);
        }
        if (description.getBeanClass() == Locale.class)
        {
            return new Locales(deserializer);
        }
        if (!(deserializer instanceof BeanDeserializerBase base))
        {
            return deserializer;
        }
        final BeanDescription bean = description.get();
        if (bean.isNonStaticInnerClass() || base.getValueInstantiator().canCreateUsingDelegate() ||
            bean.findAnySetterAccessor() != null)
        {
            return deserializer;
        }

        final List<String> names = new ArrayList<>();
        final List<Introspection.Annotations> annotations = new ArrayList<>();
        annotations.add(bean.getClassAnnotations()::get);
        for (final BeanPropertyDefinition property : bean.findProperties())
        {
            if (property.getPrimaryMember() != null)
            {
                names.add(property.getName());
                config.getAnnotationIntrospector().findPropertyAliases(config, property.getPrimaryMember())
                    .forEach(alias -> names.add(alias.getSimpleName()));
                annotations.add(property.getPrimaryMember()::getAnnotation);
            }
        }
        final Set<String> knownNames = DecodingRules.knownNames(names, bean.getIgnoredPropertyNames(), annotations);
        return knownNames.isEmpty() ? deserializer : new KnownProperties(deserializer, knownNames);
    }

    /** Adds the names that the other version of Jackson writes as aliases. */
    static final class Aliases extends JacksonAnnotationIntrospector
    {
        @Override
        public void findEnumAliases(
            final MapperConfig<?> config,
            final AnnotatedClass type,
            final Enum<?>[] constants,
            final String[][] aliases)
        {
            super.findEnumAliases(config, type, constants, aliases);
            DecodingRules.addEnumForms(constants, aliases);
        }

        @Override
        public List<PropertyName> findPropertyAliases(final MapperConfig<?> config, final Annotated member)
        {
            final List<PropertyName> aliases =
                new ArrayList<>(Objects.requireNonNullElse(super.findPropertyAliases(config, member), List.of()));
            if (member instanceof AnnotatedMethod)
            {
                DecodingRules.setterForms(member.getName()).forEach(name -> aliases.add(PropertyName.construct(name)));
            }
            return aliases;
        }
    }

    /** Reads a locale such as zh_TW_#Hant, as Jackson 2 writes it. Jackson 3 would take the script for a variant. */
    private static final class Locales extends DelegatingDeserializer
    {
        private static final Pattern EXTENDED = Pattern.compile("([a-z]+)_(\\w*?)_#([A-Z][a-z]{3})?_?(.*)");

        Locales(final ValueDeserializer<?> delegate)
        {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(final ValueDeserializer<?> delegate)
        {
            return new Locales(delegate);
        }

        @Override
        public Object deserialize(final JsonParser parser, final DeserializationContext context)
        {
            final Matcher parts = EXTENDED.matcher(parser.hasToken(JsonToken.VALUE_STRING) ? parser.getString() : "");
            if (!parts.matches())
            {
                return _delegatee.deserialize(parser, context);
            }
            // A language tag has the script before the region and the variants.
            final String tag = parts.replaceFirst("$1-$3-$2-$4").replaceAll("[-_]+", "-").replaceFirst("-$", "");
            return Locale.forLanguageTag(tag);
        }
    }

    /** Applies {@link Locales} to map keys. */
    static final class LocaleKeys extends KeyDeserializer
    {
        @Override
        public Object deserializeKey(final String key, final DeserializationContext context)
        {
            return context.readTreeAsValue(context.getNodeFactory().stringNode(key), Locale.class);
        }
    }

    /** Rejects an object that has only unknown properties. */
    static final class KnownProperties extends DelegatingDeserializer
    {
        private final Set<String> knownNames;

        KnownProperties(final ValueDeserializer<?> delegate, final Set<String> knownNames)
        {
            super(delegate);
            this.knownNames = knownNames;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(final ValueDeserializer<?> delegate)
        {
            return new KnownProperties(delegate, knownNames);
        }

        /** An unwrapped value shares the object of its owner, so the rule does not apply to it. */
        @Override
        @SuppressWarnings("unchecked")
        public ValueDeserializer<Object> unwrappingDeserializer(
            final DeserializationContext context, final NameTransformer names)
        {
            return (ValueDeserializer<Object>)_delegatee.unwrappingDeserializer(context, names);
        }

        @Override
        public Object deserialize(final JsonParser parser, final DeserializationContext context)
        {
            // A parser that is already inside the object has read a type ID, which identifies the class.
            if (!parser.hasToken(JsonToken.START_OBJECT) || parser.nextToken() != JsonToken.PROPERTY_NAME ||
                knownNames.contains(parser.currentName()))
            {
                return _delegatee.deserialize(parser, context);
            }

            final String firstName = parser.currentName();
            final TokenBuffer buffer = context.bufferForInputBuffering(parser);
            boolean hasKnownName = false;
            buffer.writeStartObject();
            while (parser.hasToken(JsonToken.PROPERTY_NAME))
            {
                hasKnownName |= knownNames.contains(parser.currentName());
                buffer.copyCurrentStructure(parser);
                parser.nextToken();
            }
            buffer.writeEndObject();
            if (!hasKnownName)
            {
                return context.reportInputMismatch(this, "%s", DecodingRules.unrelated(handledType(), firstName));
            }
            return _delegatee.deserialize(buffer.asParserOnFirstToken(context), context);
        }
    }

    /** Accepts a number such as 2.0 for an integer type. The mapper itself rejects every floating-point number. */
    private static final class WholeNumbers extends DelegatingDeserializer
    {
        WholeNumbers(final ValueDeserializer<?> delegate)
        {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(final ValueDeserializer<?> delegate)
        {
            return new WholeNumbers(delegate);
        }

        @Override
        public Object deserialize(final JsonParser parser, final DeserializationContext context)
        {
            if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT) || handledType() == Number.class)
            {
                return _delegatee.deserialize(parser, context);
            }

            final BigDecimal number = parser.getDecimalValue();
            if (!DecodingRules.isWhole(number))
            {
                return context.reportInputMismatch(this, "%s", DecodingRules.truncated(handledType(), number));
            }
            final TokenBuffer buffer = context.bufferForInputBuffering(parser);
            buffer.writeString(number.toBigInteger().toString()); // Only text is checked against the type's range.
            return _delegatee.deserialize(buffer.asParserOnFirstToken(context), context);
        }
    }
}
