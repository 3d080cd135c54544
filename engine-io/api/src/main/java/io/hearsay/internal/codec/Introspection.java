package io.hearsay.internal.codec;

import java.lang.annotation.Annotation;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;

import io.hearsay.Codec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Reports how a mapper treats a class, in terms that do not depend on the version of Jackson. Thread-safe. */
@NullMarked
interface Introspection
{
    /** Returns null if Jackson does not write the class property by property, such as a class with a serializer. */
    @Nullable Bean describe(Class<?> type);

    /** Throws an {@link IllegalArgumentException} if Jackson cannot create the type, or the type of a property. */
    void requireReadable(Type type);

    /** The annotations of a class or a property, which Jackson has merged from all supertypes and accessors. */
    interface Annotations
    {
        <A extends Annotation> @Nullable A get(Class<A> type);
    }

    /** A class that is written as a JSON object. The ignored names are those of the Java members. */
    record Bean(Annotations annotations, Set<String> ignoredNames, List<Property> properties)
    {
    }

    /**
     * A property of a {@link Bean}.
     *
     * @param name         the name in JSON.
     * @param internalName the name that is derived from the Java members.
     * @param getter       returns the value that is written, or is null if the property is not written.
     * @param isRead       whether a setter, field or creator receives the property.
     * @param type         the class with which the property is both written and read, or null if there is no such
     *                     class or the property has a custom serializer or deserializer.
     * @param mutator      receives the decoded value, or is null if the property is not read or Jackson also passes
     *                     values to the class in another way, such as a builder or <code>&#64;JsonAnySetter</code>.
     */
    record Property(
        String name,
        String internalName,
        Annotations annotations,
        Codec.@Nullable Conversion<Object, Object> getter,
        boolean isRead,
        @Nullable Class<?> type,
        @Nullable Mutator mutator)
    {
    }

    /** A field, a setter, or a parameter of a creator. The index is zero for a field or a setter. */
    record Mutator(Member member, int parameterIndex)
    {
    }

    /** The reasons why Jackson cannot create a class. */
    enum Defect
    {
        ABSTRACT("is abstract, and the JSON would not identify the subclass. Use a concrete class, or annotate the " +
            "type with @JsonTypeInfo and @JsonSubTypes."),
        NO_CREATOR("has no constructor that Jackson can call. Make it a record or a static class with a constructor " +
            "without parameters, or annotate a constructor with @JsonCreator."),
        NO_MODULE("needs a Jackson module that is not on the class path. Add that module, such as " +
            "jackson-datatype-jsr310 or jackson-datatype-jdk8, or use Jackson 3.");

        private final String explanation;

        Defect(final String explanation)
        {
            this.explanation = explanation;
        }

        /** Creates the exception for a class that occurs at a path in the root type, which is empty for the root. */
        IllegalArgumentException of(final Type root, final String path, final Class<?> type)
        {
            final String place = path.isEmpty() ? "" : ", the type of " + path.replaceFirst("^\\.", "") + ",";
            return unreadable(root, type.getName() + place + " " + explanation, null);
        }
    }

    static IllegalArgumentException unreadable(final Type root, final String reason, final @Nullable Throwable cause)
    {
        return new IllegalArgumentException(
            "Cannot create a JSON codec for " + root.getTypeName() + ", because its values could not be read: " +
            reason, cause);
    }
}
