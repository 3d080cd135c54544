package io.hearsay.internal.codec;

import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.InvalidDefinitionException;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import com.fasterxml.jackson.databind.util.LookupCache;

/**
 * Converts the values of one type to and from JSON. Each version of Jackson is confined to a nested class, because
 * both versions are optional.
 * <p>
 * A value is written as an instance of its own class, so that a subclass keeps its properties. The declared type adds
 * the type arguments, without which Jackson would omit the type IDs of polymorphic elements. A serializer that is
 * fetched eagerly would ignore the type arguments of a polymorphic root.
 */
public interface JsonMapping<T>
{
    byte[] encode(T value) throws IOException;

    T decode(byte[] bytes) throws IOException;

    /** Returns false if Jackson finds neither a property nor a serializer for a value that it encodes as {}. */
    boolean hasProperties(T value) throws IOException;

    Introspection introspection();

    /** Creates a mapper of the newest available version of Jackson. The type is needed only for the error message. */
    static Object newMapper(final Type type)
    {
        if (find(Jackson3.MAPPER_CLASS) != null)
        {
            return Jackson3.newMapper();
        }
        if (find(Jackson2.MAPPER_CLASS) != null)
        {
            return Jackson2.newMapper();
        }
        throw new IllegalStateException("Cannot create a JSON codec for " + type.getTypeName() +
            ", because Jackson is missing. Add the dependency tools.jackson.core:jackson-databind, or use Codec.of " +
            "with another library.");
    }

    /** Creates a mapping that accepts added and removed fields, regardless of the mapper's settings. */
    static <T> JsonMapping<T> of(final Type type, final Object mapper, final boolean isDefaultMapper)
    {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(mapper, "mapper");
        if (isInstance(Jackson3.MAPPER_CLASS, mapper))
        {
            return new Jackson3<>(type, mapper);
        }
        if (isInstance(Jackson2.MAPPER_CLASS, mapper))
        {
            return new Jackson2<>(type, mapper, isDefaultMapper);
        }
        throw new IllegalArgumentException("Cannot create a JSON codec with a " + mapper.getClass().getName() +
            ". Pass an ObjectMapper of Jackson 2 or 3, or use Codec.of with another library.");
    }

    private static boolean isInstance(final String className, final Object object)
    {
        final Class<?> type = find(className);
        return type != null && type.isInstance(object);
    }

    private static Class<?> find(final String className)
    {
        try
        {
            return Class.forName(className, false, JsonMapping.class.getClassLoader());
        }
        catch (final ClassNotFoundException ignore)
        {
            return null;
        }
    }

    /** The mapping for Jackson 3. */
    final class Jackson3<T> implements JsonMapping<T>
    {
        private static final String MAPPER_CLASS = "tools.jackson.databind.ObjectMapper";

        private final tools.jackson.databind.ObjectMapper mapper;
        private final tools.jackson.databind.JavaType javaType;
        private final tools.jackson.databind.ObjectReader reader;
        private final tools.jackson.databind.ObjectWriter writer;

        private Jackson3(final Type type, final Object untypedMapper)
        {
            mapper = (tools.jackson.databind.ObjectMapper)untypedMapper;
            KotlinClasses.requireModule(
                type, mapper.deserializationConfig().getAnnotationIntrospector().allIntrospectors(),
                "tools.jackson.module");
            javaType = mapper.constructType(type);
            writer = mapper.writer().without(
                tools.jackson.databind.SerializationFeature.FAIL_ON_EMPTY_BEANS,
                tools.jackson.databind.SerializationFeature.EAGER_SERIALIZER_FETCH);
            reader = mapper.reader().withoutFeatures(
                tools.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                tools.jackson.databind.DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                tools.jackson.databind.DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                tools.jackson.databind.DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                tools.jackson.databind.DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).forType(javaType);
        }

        /**
         * Sets final fields, as Jackson 2 does. Replaces the default components that have static caches of the
         * application's classes.
         */
        public static Object newMapper()
        {
            return tools.jackson.databind.json.JsonMapper.builder()
                .typeFactory(tools.jackson.databind.type.TypeFactory.createDefaultInstance())
                .annotationIntrospector(new Jackson3Rules.Aliases())
                .addModule(new tools.jackson.databind.module.SimpleModule("hearsay")
                    .addKeyDeserializer(Locale.class, new Jackson3Rules.LocaleKeys())
                    .setDeserializerModifier(new Jackson3Rules()))
                .findAndAddModules()
                .enable(tools.jackson.databind.MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .disable(tools.jackson.databind.DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(tools.jackson.databind.cfg.DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(tools.jackson.databind.cfg.DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .build();
        }

        @Override
        public byte[] encode(final T value)
        {
            if (!javaType.hasGenericTypes())
            {
                return writer.writeValueAsBytes(value);
            }
            return writer.forType(javaType.isContainerType() ? javaType :
                writer.typeFactory().constructSpecializedType(javaType, value.getClass())).writeValueAsBytes(value);
        }

        @Override
        public boolean hasProperties(final T value)
        {
            try
            {
                writer.with(tools.jackson.databind.SerializationFeature.FAIL_ON_EMPTY_BEANS).writeValueAsBytes(value);
                return true;
            }
            catch (final tools.jackson.databind.exc.InvalidDefinitionException ignore)
            {
                return false;
            }
        }

        @Override
        public Introspection introspection()
        {
            return new Jackson3Introspection(mapper);
        }

        @Override
        public T decode(final byte[] bytes)
        {
            return reader.readValue(bytes);
        }
    }

    /** The mapping for Jackson 2. */
    final class Jackson2<T> implements JsonMapping<T>
    {
        private static final String MAPPER_CLASS = "com.fasterxml.jackson.databind.ObjectMapper";
        private static final int TYPE_CACHE_SIZE = 200;

        private final ObjectMapper mapper;
        private final JavaType javaType;
        private final ObjectReader reader;
        private final ObjectWriter writer;

        private Jackson2(final Type type, final Object untypedMapper, final boolean isDefaultMapper)
        {
            mapper = (ObjectMapper)untypedMapper;
            KotlinClasses.requireModule(
                type, mapper.getDeserializationConfig().getAnnotationIntrospector().allIntrospectors(),
                "com.fasterxml.jackson.module");
            javaType = mapper.constructType(type);
            writer = mapper.writer().without(
                SerializationFeature.FAIL_ON_EMPTY_BEANS, SerializationFeature.EAGER_SERIALIZER_FETCH);
            // On the mapper, this feature would break deserializers that call the mapper, as for Kotlin value classes.
            final ObjectReader base =
                isDefaultMapper ? mapper.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS) : mapper.reader();
            reader = base.withoutFeatures(
                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                DeserializationFeature.FAIL_ON_IGNORED_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).forType(javaType);
        }

        /**
         * Uses the formats of Jackson 3, so that nodes can use different versions. Replaces the default components that
         * have static caches of the application's classes.
         */
        public static Object newMapper()
        {
            final LookupCache<Object, JavaType> types = new LRUMap<>(0, TYPE_CACHE_SIZE);
            final ObjectMapper mapper = new ObjectMapper();
            // Since Jackson 2.20, this feature keeps the name of a field such as xCoord, as Jackson 3 does.
            Arrays.stream(MapperFeature.values()).filter(each -> each.name().equals("FIX_FIELD_NAME_UPPER_CASE_PREFIX"))
                .forEach(feature -> mapper.setConfig(mapper.getSerializationConfig().with(feature))
                    .setConfig(mapper.getDeserializationConfig().with(feature)));
            return mapper
                .setTypeFactory(TypeFactory.defaultInstance().withCache(types))
                .setAnnotationIntrospector(new Jackson2Rules.Aliases())
                .registerModule(new SimpleModule("hearsay")
                    .addKeyDeserializer(Locale.class, new Jackson2Rules.LocaleKeys())
                    .setDeserializerModifier(new Jackson2Rules()))
                .findAndRegisterModules()
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS);
        }

        @Override
        public byte[] encode(final T value) throws IOException
        {
            if (!javaType.hasGenericTypes())
            {
                return writer.writeValueAsBytes(value);
            }
            return writer.forType(javaType.isContainerType() ? javaType :
                writer.getTypeFactory().constructSpecializedType(javaType, value.getClass())).writeValueAsBytes(value);
        }

        @Override
        public boolean hasProperties(final T value) throws IOException
        {
            try
            {
                writer.with(SerializationFeature.FAIL_ON_EMPTY_BEANS).writeValueAsBytes(value);
                return true;
            }
            catch (final InvalidDefinitionException ignore)
            {
                return false;
            }
        }

        @Override
        public Introspection introspection()
        {
            return new Jackson2Introspection(mapper);
        }

        @Override
        public T decode(final byte[] bytes) throws IOException
        {
            return reader.readValue(bytes);
        }
    }
}
