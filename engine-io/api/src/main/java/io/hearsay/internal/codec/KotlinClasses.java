package io.hearsay.internal.codec;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;

/** Rejects the Kotlin classes that Jackson would decode wrongly, and without an error, if it has no Kotlin module. */
final class KotlinClasses
{
    private KotlinClasses()
    {
    }

    /**
     * Throws an {@link IllegalStateException} if a type contains a Kotlin class that a mapper does not support.
     *
     * @param introspectors the mapper's annotation introspectors, to which the Kotlin module adds its own.
     * @param groupId       the Maven group of the modules for the mapper's version, which is also their parent package.
     */
    static void requireModule(final Type root, final Collection<?> introspectors, final String groupId)
    {
        if (introspectors.stream().anyMatch(each -> each.getClass().getName().startsWith(groupId + ".kotlin.")))
        {
            return;
        }

        final Set<Type> visited = new HashSet<>();
        final Queue<Type> remaining = new ArrayDeque<>(List.of(root));
        while (!remaining.isEmpty())
        {
            final Type type = remaining.remove();
            if (type instanceof Class<?> plain && !plain.isEnum() && hasAnnotation(plain, "kotlin.Metadata"))
            {
                throw new IllegalStateException("Cannot create a JSON codec for " + root.getTypeName() + ", because " +
                    plain.getName() + " is a Kotlin class, which Jackson decodes wrongly without its Kotlin module. " +
                    "Add the dependency " + groupId + ":jackson-module-kotlin. If you pass your own mapper, also " +
                    "register the module with that mapper.");
            }
            if (visited.add(type))
            {
                remaining.addAll(partsOf(type));
            }
        }
    }

    private static List<Type> partsOf(final Type type)
    {
        final List<Type> parts = new ArrayList<>();
        if (type instanceof ParameterizedType generic)
        {
            parts.add(generic.getRawType());
            parts.addAll(List.of(generic.getActualTypeArguments()));
        }
        else if (type instanceof WildcardType wildcard)
        {
            parts.addAll(List.of(wildcard.getUpperBounds()));
        }
        else if (type instanceof GenericArrayType array)
        {
            parts.add(array.getGenericComponentType());
        }
        else if (type instanceof Class<?> plain && plain.isArray())
        {
            parts.add(plain.getComponentType());
        }
        else if (type instanceof Class<?> plain && !plain.isEnum() && !plain.getName().startsWith("java."))
        {
            addMembers(plain, parts);
        }
        return parts;
    }

    private static void addMembers(final Class<?> type, final List<Type> parts)
    {
        try
        {
            if (type.getSuperclass() != null)
            {
                parts.add(type.getGenericSuperclass());
            }
            if (type.isSealed())
            {
                parts.addAll(List.of(type.getPermittedSubclasses()));
            }
            Arrays.stream(type.getDeclaredFields()).filter(KotlinClasses::isMapped).map(Field::getGenericType)
                .forEach(parts::add);
        }
        catch (final LinkageError | TypeNotPresentException ignore)
        {
            // A library's class can refer to an optional dependency, and have a serializer that does not need it.
        }
    }

    static boolean isMapped(final Field field)
    {
        return !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers()) &&
            !field.isSynthetic() && !hasAnnotation(field, "com.fasterxml.jackson.annotation.JsonIgnore");
    }

    private static boolean hasAnnotation(final AnnotatedElement element, final String name)
    {
        return Arrays.stream(element.getDeclaredAnnotations())
            .anyMatch(annotation -> annotation.annotationType().getName().equals(name));
    }
}
