package io.hearsay.internal.codec;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Month;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies the {@link DecodingRules} to Jackson 2. Keep it consistent with {@link Jackson3Rules}. */
@NullMarked
@SuppressWarnings("serial")
final class Jackson2Rules extends BeanDeserializerModifier
{
    @Override
    public JsonDeserializer<?> modifyDeserializer(
        final DeserializationConfig config, final BeanDescription bean, final JsonDeserializer<?> deserializer)
    {
        if (deserializer.logicalType() == LogicalType.Integer)
        {
            return new WholeNumbers(deserializer);
        }
        if (bean.getBeanClass() == Locale.class)
        {
            return new Jackson3Formats(deserializer);
        }
        if (!(deserializer instanceof BeanDeserializerBase base) || bean.isNonStaticInnerClass() ||
            base.getValueInstantiator().canCreateUsingDelegate() || bean.findAnySetterAccessor() != null)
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
                config.getAnnotationIntrospector().findPropertyAliases(property.getPrimaryMember())
                    .forEach(alias -> names.add(alias.getSimpleName()));
                annotations.add(property.getPrimaryMember()::getAnnotation);
            }
        }
        final Set<String> knownNames = DecodingRules.knownNames(names, bean.getIgnoredPropertyNames(), annotations);
        return knownNames.isEmpty() ? deserializer : new KnownProperties(deserializer, knownNames);
    }

    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
        final DeserializationConfig config,
        final JavaType type,
        final BeanDescription bean,
        final JsonDeserializer<?> deserializer)
    {
        return type.hasRawClass(Month.class) ? new Jackson3Formats(deserializer) : deserializer;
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
        public List<PropertyName> findPropertyAliases(final Annotated member)
        {
            final List<PropertyName> aliases =
                new ArrayList<>(Objects.requireNonNullElse(super.findPropertyAliases(member), List.of()));
            if (member instanceof AnnotatedMethod)
            {
                DecodingRules.setterForms(member.getName()).forEach(name -> aliases.add(PropertyName.construct(name)));
            }
            return aliases;
        }
    }

    /** Rejects an object that has only unknown properties. */
    static final class KnownProperties extends DelegatingDeserializer
    {
        private final Set<String> knownNames;

        KnownProperties(final JsonDeserializer<?> delegate, final Set<String> knownNames)
        {
            super(delegate);
            this.knownNames = knownNames;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(final JsonDeserializer<?> delegate)
        {
            return new KnownProperties(delegate, knownNames);
        }

        /** An unwrapped value shares the object of its owner, so the rule does not apply to it. */
        @Override
        @SuppressWarnings("unchecked")
        public JsonDeserializer<Object> unwrappingDeserializer(final NameTransformer names)
        {
            return (JsonDeserializer<Object>)_delegatee.unwrappingDeserializer(names);
        }

        @Override
        public Object deserialize(final JsonParser parser, final DeserializationContext context) throws IOException
        {
            // A parser that is already inside the object has read a type ID, which identifies the class.
            if (!parser.hasToken(JsonToken.START_OBJECT) || parser.nextToken() != JsonToken.FIELD_NAME ||
                knownNames.contains(parser.currentName()))
            {
                return _delegatee.deserialize(parser, context);
            }

            final String firstName = parser.currentName();
            final TokenBuffer buffer = context.bufferForInputBuffering(parser);
            boolean hasKnownName = false;
            buffer.writeStartObject();
            while (parser.hasToken(JsonToken.FIELD_NAME))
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
            return _delegatee.deserialize(buffer.asParserOnFirstToken(), context);
        }
    }

    /** Reads a month as a number from 1 to 12 and a locale as a language tag, which Jackson 2 would misinterpret. */
    private static final class Jackson3Formats extends DelegatingDeserializer
    {
        Jackson3Formats(final JsonDeserializer<?> delegate)
        {
            super(delegate);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(final JsonDeserializer<?> delegate)
        {
            return new Jackson3Formats(delegate);
        }

        /** With an explicit format, Jackson 2 itself can write a month as a number from 0 to 11. */
        @Override
        public JsonDeserializer<?> createContextual(
            final DeserializationContext context, final @Nullable BeanProperty property) throws JsonMappingException
        {
            final JsonDeserializer<?> contextual = super.createContextual(context, property);
            final boolean hasFormat = property != null && property.getAnnotation(JsonFormat.class) != null;
            return hasFormat ? contextual.getDelegatee() : contextual;
        }

        @Override
        public Object deserialize(final JsonParser parser, final DeserializationContext context) throws IOException
        {
            if (handledType() == Month.class && parser.hasToken(JsonToken.VALUE_NUMBER_INT))
            {
                return Month.of(parser.getIntValue());
            }
            if (handledType() == Locale.class && parser.hasToken(JsonToken.VALUE_STRING))
            {
                final String text = parser.getText();
                if (text.contains("-") && !text.contains("_"))
                {
                    return Locale.forLanguageTag(text);
                }
            }
            return _delegatee.deserialize(parser, context);
        }
    }

    /** Applies {@link Jackson3Formats} to map keys. */
    static final class LocaleKeys extends KeyDeserializer
    {
        @Override
        public Object deserializeKey(final String key, final DeserializationContext context) throws IOException
        {
            return context.readTreeAsValue(context.getNodeFactory().textNode(key), Locale.class);
        }
    }

    /** Accepts a number such as 2.0 for an integer type. The mapper itself rejects every floating-point number. */
    private static final class WholeNumbers extends DelegatingDeserializer
    {
        WholeNumbers(final JsonDeserializer<?> delegate)
        {
            super(delegate);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(final JsonDeserializer<?> delegate)
        {
            return new WholeNumbers(delegate);
        }

        @Override
        public Object deserialize(final JsonParser parser, final DeserializationContext context) throws IOException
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
            return _delegatee.deserialize(buffer.asParserOnFirstToken(), context);
        }
    }
}
