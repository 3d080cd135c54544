package io.hearsay.internal.codec;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

import io.hearsay.Codec;
import io.hearsay.internal.codec.Introspection.Annotations;
import io.hearsay.internal.codec.JsonClass.JsonField;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first difference between a value and its decoded copy. Application classes are compared field by field,
 * because many have no <code>equals</code> method, or one that compares only an ID. Use an instance once.
 */
@NullMarked
final class Comparison
{
    private static final Difference CHANGED = new Difference("", "would be read with a different value. Check its " +
        "accessors and annotations, or use a type that JSON represents exactly.");
    private static final Difference UNMAPPED = new Difference("", "would be lost, because Jackson does not both " +
        "write and read it. Annotate the field with @JsonProperty, add a getter and a setter, or use a record. If " +
        "other nodes do not need the field, make it transient.");
    private static final Difference INACCESSIBLE = new Difference("", "has no getter, and its package is not open " +
        "to the module io.hearsay. Add a getter and a setter of the same name, or make the field transient.");
    private static final Difference REORDERED = new Difference("", "would not be read with the same comparator, " +
        "because JSON does not contain one. Use the natural order, or keep the comparator in a constant, pass it in " +
        "the field's initializer and annotate the field with @JsonMerge.");

    private final Function<Class<?>, JsonClass> classes;
    private final JsonMapping<Object> untypedMapping;
    /** The pairs that are equal or being compared, which ends the recursion in a cyclic value. */
    private final Map<Object, Object> pairs = new IdentityHashMap<>();

    /**
     * A part of a value that does not survive.
     *
     * @param path        leads from the value to the part, such as <code>.orders[2].price</code>.
     * @param explanation continues a sentence whose subject is the part.
     */
    record Difference(String path, String explanation)
    {
        private Difference inside(final String step)
        {
            return new Difference(step + path, explanation);
        }
    }

    Comparison(final Function<Class<?>, JsonClass> classes, final JsonMapping<Object> untypedMapping)
    {
        this.classes = classes;
        this.untypedMapping = untypedMapping;
    }

    /** Returns null if the copy is equal. The annotations are those of the property that refers to the value. */
    @Nullable Difference compare(final @Nullable Object value, final @Nullable Object copy, final Annotations owner)
    {
        if (value == copy)
        {
            return null;
        }
        if (value == null || copy == null)
        {
            return CHANGED;
        }
        if (value instanceof Optional<?> optional && copy instanceof Optional<?> other)
        {
            return compare(optional.orElse(null), other.orElse(null), owner);
        }
        if (value instanceof AtomicReference<?> reference && copy instanceof AtomicReference<?> other)
        {
            return compare(reference.get(), other.get(), owner);
        }
        if (value instanceof Object[] array && copy instanceof Object[] other)
        {
            return compareInOrder(Arrays.asList(array), Arrays.asList(other), owner);
        }
        if (value.getClass().isArray() && value.getClass() == copy.getClass())
        {
            return Objects.deepEquals(value, copy) ? null : CHANGED;
        }
        if (value instanceof Map.Entry<?, ?> entry && copy instanceof Map.Entry<?, ?> other &&
            (JsonClass.isJdk(value.getClass()) || JsonClass.isJdk(copy.getClass())))
        {
            return compareEntries(entry, other, owner);
        }
        if (value instanceof Map || value instanceof Collection)
        {
            final Difference difference = compareElements(value, copy, owner);
            final boolean hasFields = value.getClass() == copy.getClass() && extendsJdkCollection(value.getClass());
            return difference == null && hasFields ? compareFields(value, copy, owner) : difference;
        }
        return compareObjects(value, copy, owner);
    }

    /** The fields of a subclass of <code>ArrayList</code>, for example, are not those that store the elements. */
    private static boolean extendsJdkCollection(final Class<?> type)
    {
        Class<?> parent = type;
        while (!JsonClass.isJdk(parent))
        {
            parent = parent.getSuperclass();
        }
        return parent != type && parent != Object.class && !Modifier.isAbstract(parent.getModifiers());
    }

    private @Nullable Difference compareObjects(final Object value, final Object copy, final Annotations owner)
    {
        final JsonClass type = classes.apply(value.getClass());
        if (type.usesEquals() && value.equals(copy))
        {
            return null;
        }
        if (value.getClass() != copy.getClass())
        {
            return value instanceof Enum && copy instanceof Enum ? CHANGED : otherClass(value, copy);
        }

        final Difference difference = compareFields(value, copy, owner);
        if (type.usesEquals())
        {
            return Objects.requireNonNullElse(difference, CHANGED);
        }
        return difference == null && type.hasInternalState() && !hasSameJson(value, copy) ? CHANGED : difference;
    }

    private @Nullable Difference compareFields(final Object value, final Object copy, final Annotations owner)
    {
        if (pairs.put(value, copy) == copy)
        {
            return null;
        }

        for (final JsonField field : classes.apply(value.getClass()).fields())
        {
            final Difference difference =
                JsonClass.isExcluded(owner, field.field(), field.property()) ? null : compareField(field, value, copy);
            if (difference != null)
            {
                pairs.remove(value);
                return difference.inside("." + field.field().getName());
            }
        }
        return null;
    }

    private @Nullable Difference compareField(final JsonField field, final Object value, final Object copy)
    {
        if (field.getter() == null)
        {
            return INACCESSIBLE;
        }

        final Object original = field.get(value);
        final Difference difference = compare(original, field.get(copy), field.annotations());
        if (difference == null || field.isMapped())
        {
            return difference;
        }
        if (isCache(field, value, copy))
        {
            return null;
        }
        return difference.explanation().equals(CHANGED.explanation()) ? UNMAPPED : difference;
    }

    /**
     * Decides whether an unmapped field may differ. The class's <code>equals</code> method might compare only an ID, so
     * an accessor or <code>hashCode</code> must also recompute the field. They are called only on the copy, because
     * they can have side effects.
     */
    private boolean isCache(final JsonField field, final Object value, final Object copy)
    {
        // The equals method that a collection inherits compares only the elements.
        final boolean isContainer = value instanceof Map || value instanceof Collection;
        if (isContainer || !classes.apply(value.getClass()).overridesEquals() || !value.equals(copy))
        {
            return false;
        }

        final Codec.Conversion<Object, Object> accessor = field.findAccessor();
        try
        {
            final Object recomputed = accessor == null ? afterHashing(field, copy) : accessor.apply(copy);
            return compare(field.get(value), recomputed, field.annotations()) == null;
        }
        catch (final Exception ignore)
        {
            return false; // The accessor fails without the field.
        }
    }

    private static @Nullable Object afterHashing(final JsonField field, final Object copy)
    {
        Objects.hashCode(copy);
        return field.get(copy);
    }

    private @Nullable Difference compareElements(final Object value, final Object copy, final Annotations owner)
    {
        if (!SortedContainers.comparatorsOf(value).equals(SortedContainers.comparatorsOf(copy)))
        {
            return REORDERED;
        }
        if (copy instanceof Queue && SortedContainers.isPriorityQueue(value.getClass()) &&
            !SortedContainers.isPriorityQueue(copy.getClass()))
        {
            return new Difference("", "would be read as a queue without priorities. Declare it as a " +
                value.getClass().getTypeName() + ".");
        }
        if (value instanceof Map<?, ?> map && copy instanceof Map<?, ?> other)
        {
            return compareInAnyOrder(map.entrySet(), other.entrySet(), Map.Entry::getKey, owner);
        }
        if (value instanceof Set<?> set && copy instanceof Set<?> other)
        {
            return compareInAnyOrder(set, other, element -> element, owner);
        }
        if (value instanceof Collection<?> collection && copy instanceof Collection<?> other && !(value instanceof Set))
        {
            return compareInOrder(collection, other, owner);
        }
        return otherClass(value, copy);
    }

    private @Nullable Difference compareInOrder(
        final Collection<?> elements, final Collection<?> copies, final Annotations owner)
    {
        if (elements.size() != copies.size())
        {
            return CHANGED;
        }

        final Iterator<?> remaining = copies.iterator();
        int index = 0;
        for (final Object element : elements)
        {
            final Difference difference = compare(element, remaining.next(), owner);
            if (difference != null)
            {
                return difference.inside("[" + index + "]");
            }
            index++;
        }
        return null;
    }

    private <E> @Nullable Difference compareInAnyOrder(
        final Collection<? extends E> elements,
        final Collection<? extends E> copies,
        final Function<E, Object> keyOf,
        final Annotations owner)
    {
        if (elements.size() != copies.size())
        {
            return CHANGED;
        }

        final Map<Object, E> unmatched = new LinkedHashMap<>();
        copies.forEach(copy -> unmatched.put(keyOf.apply(copy), copy));
        for (final E element : elements)
        {
            final Object key = keyOf.apply(element);
            final Difference difference = unmatched.containsKey(key) ?
                compare(element, unmatched.remove(key), owner) : removeMatch(element, unmatched.values(), owner);
            if (difference != null)
            {
                return difference.inside(element instanceof Map.Entry ? "[" + key + "]" : "[]");
            }
        }
        return null;
    }

    /** Searches for the copy of an element whose class has no suitable <code>equals</code> method. */
    private @Nullable Difference removeMatch(final Object element, final Collection<?> copies, final Annotations owner)
    {
        Difference difference = CHANGED;
        final Iterator<?> candidates = copies.iterator();
        while (candidates.hasNext())
        {
            difference = compare(element, candidates.next(), owner);
            if (difference == null)
            {
                candidates.remove();
                return null;
            }
        }
        return difference;
    }

    private @Nullable Difference compareEntries(
        final Map.Entry<?, ?> entry, final Map.Entry<?, ?> copy, final Annotations owner)
    {
        final Difference difference = compare(entry.getKey(), copy.getKey(), owner);
        return difference == null ? compare(entry.getValue(), copy.getValue(), owner) : difference.inside(".key");
    }

    private Difference otherClass(final Object value, final Object copy)
    {
        final String change = "is a " + value.getClass().getTypeName() + ", but would be read as a " +
            copy.getClass().getTypeName();
        if (!copy.getClass().isInstance(value))
        {
            return new Difference("", change + ". Declare its exact type, for example in a record or with " +
                "Codec.json(new GenericType<List<Order>>() {}).");
        }
        if (JsonClass.isJdk(value.getClass()))
        {
            return new Difference("", change + ". Convert it to a " + copy.getClass().getTypeName() +
                ", or declare it as a " + value.getClass().getTypeName() + ".");
        }

        final List<String> lostFields = classes.apply(value.getClass()).fields().stream().map(JsonField::field)
            .filter(field -> !field.getDeclaringClass().isInstance(copy)).map(field -> field.getName()).toList();
        return new Difference("", change + (lostFields.isEmpty() ? "" : " without the fields " + lostFields) +
            ". Declare its exact type, or annotate the superclass with @JsonTypeInfo and @JsonSubTypes.");
    }

    private boolean hasSameJson(final Object value, final Object copy)
    {
        try
        {
            return Arrays.equals(untypedMapping.encode(value), untypedMapping.encode(copy));
        }
        catch (final IOException | RuntimeException ignore)
        {
            return false; // Jackson cannot write the value, so it has not been copied.
        }
    }
}
