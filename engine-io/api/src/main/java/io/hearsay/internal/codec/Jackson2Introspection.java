package io.hearsay.internal.codec;

import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.annotation.JsonValueInstantiator;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.deser.std.ContainerDeserializerBase;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.util.ClassUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Inspects the serializers and deserializers of Jackson 2. Keep it consistent with {@link Jackson3Introspection}. */
@NullMarked
final class Jackson2Introspection implements Introspection
{
    private final ObjectMapper mapper;

    Jackson2Introspection(final ObjectMapper mapper)
    {
        this.mapper = mapper;
    }

    @Override
    public @Nullable Bean describe(final Class<?> type)
    {
        try
        {
            final JsonSerializer<?> serializer = mapper.getSerializerProviderInstance().findValueSerializer(type);
            if (!(serializer instanceof BeanSerializerBase || serializer instanceof UnknownSerializer))
            {
                return null;
            }

            final Map<String, BeanPropertyWriter> writers = new HashMap<>();
            serializer.properties().forEachRemaining(each -> writers.put(each.getName(), (BeanPropertyWriter)each));
            final JavaType javaType = mapper.constructType(type);
            final JsonDeserializer<?> deserializer = findDeserializer(javaType, null);
            final BeanDescription bean = mapper.getDeserializationConfig().introspect(javaType);
            final boolean isDirect = isDirect(bean, deserializer);
            final List<Property> properties = new ArrayList<>();
            for (final BeanPropertyDefinition each : bean.findProperties())
            {
                if (each.getPrimaryMember() != null)
                {
                    properties.add(describe(each, writers.get(each.getName()), deserializer, isDirect));
                }
            }
            return new Bean(bean.getClassAnnotations()::get, bean.getIgnoredPropertyNames(), properties);
        }
        catch (final JsonMappingException | IllegalArgumentException ignore)
        {
            // Jackson need not support the class of a field that it does not write.
            return null;
        }
    }

    /** Returns true if values reach an object only through the mutators of their properties. */
    private static boolean isDirect(final BeanDescription bean, final JsonDeserializer<?> deserializer)
    {
        return deserializer instanceof BeanDeserializer standard &&
            !standard.getValueInstantiator().canCreateUsingDelegate() &&
            !bean.getClassAnnotations().has(JsonValueInstantiator.class) &&
            bean.findAnySetterAccessor() == null && bean.findAnyGetter() == null;
    }

    private static Property describe(
        final BeanPropertyDefinition definition,
        final @Nullable BeanPropertyWriter writer,
        final JsonDeserializer<?> deserializer,
        final boolean isDirect)
    {
        final AnnotatedMember member = definition.getPrimaryMember();
        final SettableBeanProperty reader = deserializer instanceof BeanDeserializerBase bean ?
            bean.findProperty(PropertyName.construct(definition.getName())) : null;
        final boolean isCustom =
            member.hasAnnotation(JsonSerialize.class) || member.hasAnnotation(JsonDeserialize.class);
        Class<?> type = null;
        if (writer != null && reader != null && !isCustom && reader.getType().equals(writer.getType()))
        {
            type = reader.getType().getRawClass();
        }
        final AnnotatedMember target = isDirect && reader != null ? reader.getMember() : null;
        final int index = target instanceof AnnotatedParameter parameter ? parameter.getIndex() : 0;
        final Mutator mutator = target == null ? null : new Mutator(target.getMember(), index);
        return new Property(definition.getName(), definition.getInternalName(), member::getAnnotation,
            writer == null ? null : writer::get, reader != null, type, mutator);
    }

    @Override
    public void requireReadable(final Type type)
    {
        try
        {
            requireReadable(type, mapper.constructType(type), null, "", new HashSet<>());
        }
        catch (final JsonMappingException ex)
        {
            throw Introspection.unreadable(type, ex.getOriginalMessage(), ex);
        }
    }

    private void requireReadable(
        final Type root,
        final JavaType type,
        final @Nullable SettableBeanProperty property,
        final String path,
        final Set<JavaType> visited) throws JsonMappingException
    {
        final boolean isCustom = property != null && property.getAnnotation(JsonDeserialize.class) != null;
        final boolean hasTypeId =
            type.getTypeHandler() != null || mapper.getDeserializationConfig().findTypeDeserializer(type) != null;
        if (isCustom || hasTypeId)
        {
            return; // The class that is created depends on the value, so it is checked when a value is written.
        }

        final JsonDeserializer<?> deserializer = findDeserializer(type, property);
        if (deserializer instanceof AbstractDeserializer)
        {
            throw Defect.ABSTRACT.of(root, path, type.getRawClass());
        }
        if (deserializer instanceof UnsupportedTypeDeserializer)
        {
            throw Defect.NO_MODULE.of(root, path, type.getRawClass());
        }
        final JavaType content = type.hasRawClass(Map.Entry.class) ? type.containedType(1) : type.getContentType();
        final boolean isContainer =
            deserializer instanceof ContainerDeserializerBase || deserializer instanceof ReferenceTypeDeserializer;
        if (isContainer && content != null)
        {
            requireReadable(root, content, property, path + "[]", visited);
        }
        if (deserializer instanceof BeanDeserializerBase bean && visited.add(type))
        {
            final boolean isCreatedByOuter = property != null && ClassUtil.isNonStaticInnerClass(type.getRawClass());
            if (!bean.getValueInstantiator().canInstantiate() && !isCreatedByOuter)
            {
                throw Defect.NO_CREATOR.of(root, path, type.getRawClass());
            }
            final Iterator<SettableBeanProperty> properties = bean.properties();
            while (properties.hasNext())
            {
                final SettableBeanProperty next = properties.next();
                if (!next.isIgnorable())
                {
                    requireReadable(root, next.getType(), next, path + "." + next.getName(), visited);
                }
            }
        }
    }

    private JsonDeserializer<?> findDeserializer(final JavaType type, final @Nullable SettableBeanProperty property)
        throws JsonMappingException
    {
        final DeserializationContext context = ((DefaultDeserializationContext)mapper.getDeserializationContext())
            .createDummyInstance(mapper.getDeserializationConfig());
        final JsonDeserializer<?> deserializer = context.findContextualValueDeserializer(type, property);
        return deserializer.getDelegatee() instanceof BeanDeserializerBase bean &&
            deserializer instanceof Jackson2Rules.KnownProperties ? bean : deserializer;
    }
}
