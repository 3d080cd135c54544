package io.hearsay.internal.codec;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonMerge;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.hearsay.Codec;
import io.hearsay.internal.codec.Introspection.Annotations;
import io.hearsay.internal.codec.Introspection.Bean;
import io.hearsay.internal.codec.Introspection.Property;
import org.agrona.LangUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Relates the fields of a class to the properties that Jackson finds in it.
 *
 * @param fields           the fields that must survive, which excludes transient and ignored fields and those that
 *                         are inherited from the JDK.
 * @param isPlain          whether Jackson copies each field through a property of the same type, without a custom
 *                         format, and the {@link Assignments} change nothing. An instance then survives if the values
 *                         of its fields do.
 * @param overridesEquals  whether the class has an <code>equals</code> method other than that of <code>Object</code>.
 * @param usesEquals       whether instances are compared with <code>equals</code>, because their fields are internal.
 * @param hasInternalState whether the class has state that only its JSON reveals, unless it uses <code>equals</code>.
 */
@NullMarked
record JsonClass(
    List<JsonField> fields, boolean isPlain, boolean overridesEquals, boolean usesEquals, boolean hasInternalState)
{
    static final Annotations NO_ANNOTATIONS = Object.class::getAnnotation;

    /**
     * A field that must survive.
     *
     * @param property the property of the same name, or null if there is none.
     * @param getter   returns the field's value, or is null if the module system denies access.
     */
    record JsonField(Field field, @Nullable Property property, Codec.@Nullable Conversion<Object, Object> getter)
    {
        /** Returns false if Jackson does not both write and read the field. */
        boolean isMapped()
        {
            return property != null && property.getter() != null && property.isRead();
        }

        Annotations annotations()
        {
            return property == null ? NO_ANNOTATIONS : property.annotations();
        }

        @Nullable Object get(final Object owner)
        {
            return read(getter, owner);
        }

        /** Returns what Jackson writes for the field, or the field's value if Jackson does not write it. */
        @Nullable Object getWritten(final Object owner)
        {
            return read(property == null ? getter : property.getter(), owner);
        }

        /** Returns Jackson's getter, a method with the field's name and type, or null if there is neither. */
        Codec.@Nullable Conversion<Object, Object> findAccessor()
        {
            if (property != null && property.getter() != null)
            {
                return property.getter();
            }
            for (final Method method : field.getDeclaringClass().getDeclaredMethods())
            {
                if (method.getName().equals(field.getName()) && method.getParameterCount() == 0 &&
                    method.getReturnType() == field.getType() && method.trySetAccessible())
                {
                    return method::invoke;
                }
            }
            return null;
        }

        private @Nullable Object read(final Codec.@Nullable Conversion<Object, Object> reader, final Object owner)
        {
            try
            {
                return reader == null ? field.get(owner) : reader.apply(owner);
            }
            catch (final Exception ex)
            {
                LangUtil.rethrowUnchecked(ex);
                return null;
            }
        }

        private boolean isPlain()
        {
            // The erasure of a type variable is its bound, which is also the type that Jackson reports.
            return property != null && property.type() == field.getType() && !isCustomized(annotations()) &&
                annotations().get(JsonIgnoreProperties.class) == null &&
                annotations().get(JsonIncludeProperties.class) == null;
        }
    }

    static JsonClass of(final Class<?> type, final Introspection introspection)
    {
        final boolean hasEquals = hasEquals(type);
        if (isJdk(type) || isJsonTree(type))
        {
            // URL.equals resolves host names, and a tree's equals distinguishes the int 1 from the long 1.
            return new JsonClass(List.of(), false, hasEquals, hasEquals && type != URL.class && isJdk(type), true);
        }

        final Bean bean = introspection.describe(type);
        final Map<String, Property> unmatched = new HashMap<>();
        if (bean != null)
        {
            bean.properties().forEach(property -> unmatched.put(property.internalName(), property));
        }
        final List<JsonField> fields = new ArrayList<>();
        for (final Field field : instanceFields(type).filter(each -> !isJdk(each.getDeclaringClass())).toList())
        {
            final String name = unmatched.containsKey(field.getName()) ? field.getName() : propertyName(field);
            final Property property = unmatched.remove(name);
            if (!isExempt(field) && (bean == null || !isIgnored(bean, field, property)))
            {
                final Codec.Conversion<Object, Object> fallback = property == null ? null : property.getter();
                fields.add(new JsonField(field, property, field.trySetAccessible() ? field::get : fallback));
            }
        }

        final boolean hasInternalState = instanceFields(type).anyMatch(field -> isJdk(field.getDeclaringClass()));
        final boolean isTransparent =
            bean != null && !hasInternalState && fields.stream().allMatch(field -> field.getter() != null);
        final boolean isPlain = bean != null && isTransparent && !isCustomized(bean.annotations()) &&
            fields.stream().allMatch(JsonField::isPlain) &&
            bean.properties().stream().filter(JsonClass::mayBeDecoded).count() == fields.size() &&
            Assignments.areUnchanged(type, fields);
        return new JsonClass(List.copyOf(fields), isPlain, hasEquals, !isTransparent && hasEquals, hasInternalState);
    }

    static boolean isJdk(final Class<?> type)
    {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    /** Returns true if the annotations of a class, or of a property that refers to it, exclude one of its fields. */
    static boolean isExcluded(final Annotations annotations, final Field field, final @Nullable Property property)
    {
        final String name = property == null ? field.getName() : property.name();
        final JsonIgnoreProperties ignored = annotations.get(JsonIgnoreProperties.class);
        final JsonIncludeProperties included = annotations.get(JsonIncludeProperties.class);
        if (ignored != null && List.of(ignored.value()).contains(name))
        {
            return true;
        }
        return included != null && !List.of(included.value()).contains(name);
    }

    /** Returns true if the JSON of a value can reach a property's setter, which could then change any field. */
    private static boolean mayBeDecoded(final Property property)
    {
        return property.isRead() && (property.getter() != null || property.annotations().get(JsonAlias.class) != null);
    }

    private static boolean isJsonTree(final Class<?> type)
    {
        return type.getPackageName().endsWith(".jackson.databind.node");
    }

    private static boolean hasEquals(final Class<?> type)
    {
        return Arrays.stream(type.getMethods()).anyMatch(method -> method.getName().equals("equals") &&
            Arrays.equals(method.getParameterTypes(), new Class<?>[]{Object.class}) &&
            method.getDeclaringClass() != Object.class);
    }

    static Stream<Field> instanceFields(final @Nullable Class<?> type)
    {
        return Stream.<Class<?>>iterate(type, each -> each != null, Class::getSuperclass)
            .flatMap(each -> Arrays.stream(each.getDeclaredFields()))
            .filter(field -> !Modifier.isStatic(field.getModifiers()));
    }

    /** The accessors of a field such as <code>isLocked</code> define the property <code>locked</code>. */
    private static String propertyName(final Field field)
    {
        final String name = field.getName();
        return name.matches("is\\p{Lu}.*") ? Character.toLowerCase(name.charAt(2)) + name.substring(3) : name;
    }

    /** A dollar sign marks a generated field, such as the cache of a lazy Kotlin property. */
    private static boolean isExempt(final Field field)
    {
        final JsonIgnore ignore = field.getAnnotation(JsonIgnore.class);
        final JsonIgnoreType ignoreType = field.getType().getAnnotation(JsonIgnoreType.class);
        return Modifier.isTransient(field.getModifiers()) || field.isSynthetic() || field.getName().contains("$") ||
            (ignore != null && ignore.value()) || (ignoreType != null && ignoreType.value());
    }

    private static boolean isIgnored(final Bean bean, final Field field, final @Nullable Property property)
    {
        if (isExcluded(bean.annotations(), field, property))
        {
            return true;
        }
        if (property == null)
        {
            return bean.ignoredNames().contains(field.getName()) || bean.ignoredNames().contains(propertyName(field));
        }

        final JsonProperty explicit = property.annotations().get(JsonProperty.class);
        final boolean isOneWay = explicit != null && (explicit.access() == JsonProperty.Access.READ_ONLY ||
            explicit.access() == JsonProperty.Access.WRITE_ONLY);
        return isOneWay || property.annotations().get(JsonBackReference.class) != null ||
            (bean.ignoredNames().contains(property.internalName()) && property.type() == null);
    }

    /** Returns true if an annotation can preserve some values of a class and change others. */
    private static boolean isCustomized(final Annotations annotations)
    {
        final JsonInclude include = annotations.get(JsonInclude.class);
        if (include != null &&
            (include.value() != JsonInclude.Include.NON_NULL || include.content() != JsonInclude.Include.ALWAYS))
        {
            return true;
        }
        final JsonTypeInfo typeInfo = annotations.get(JsonTypeInfo.class);
        if (typeInfo != null && (typeInfo.visible() || typeInfo.use() == JsonTypeInfo.Id.DEDUCTION ||
            typeInfo.use() == JsonTypeInfo.Id.CUSTOM || typeInfo.include() == JsonTypeInfo.As.EXISTING_PROPERTY ||
            typeInfo.include() == JsonTypeInfo.As.EXTERNAL_PROPERTY))
        {
            return true;
        }
        return Stream.of(JacksonInject.class, JsonFilter.class, JsonFormat.class, JsonIdentityInfo.class,
            JsonManagedReference.class, JsonMerge.class, JsonRawValue.class, JsonUnwrapped.class)
            .anyMatch(type -> annotations.get(type) != null);
    }
}
