package io.hearsay.internal.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.hearsay.internal.codec.JsonClass.JsonField;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which kinds of object have survived a round trip at each position of a codec's type, so that each is
 * verified only once. A position is the root, a field, or the elements or keys of a container. A kind is a set of
 * objects that Jackson treats alike, which is usually a class. An object whose survival depends on its contents in
 * other ways is never remembered, so the codec verifies each value that contains such an object. Thread-safe.
 */
@NullMarked
final class VerifiedShapes
{
    /** The classes of which either all values survive at a position or none, apart from those in {@link #kindOf}. */
    private static final Set<Class<?>> SCALARS = Set.of(
        String.class, Boolean.class, Character.class, Byte.class, Short.class, Integer.class, Long.class, Float.class,
        Double.class, BigDecimal.class, BigInteger.class, UUID.class, Currency.class, Date.class, Duration.class,
        Instant.class, LocalDate.class, LocalDateTime.class, LocalTime.class, OffsetDateTime.class, Period.class,
        ZonedDateTime.class);
    /** The classes for which the same applies to map keys, which have other formats. */
    private static final Set<Class<?>> KEYS = Set.of(String.class, Integer.class, Long.class, UUID.class);

    /** These lengths are below the limits of Jackson's parser. */
    private static final int MAX_DIGITS = 100;
    private static final int MAX_KEY_LENGTH = 10_000;

    private static final long YEAR_10000_MS = 253_402_300_800_000L;
    private static final int MAX_DEPTH = 200;
    /** Limits the positions of a recursive generic class and of nested untyped containers. */
    private static final int MAX_NESTING = 6;
    private static final Shape SCALAR = (value, depth, isAdding) -> true;

    private final Function<Class<?>, JsonClass> classes;
    private final Position root = new Position(0, false);
    /** A class without type parameters has the same field types at every position. */
    private final Map<Class<?>, Shape> sharedShapes = new ConcurrentHashMap<>();

    /** The kinds that are not classes or enum constants. */
    private enum Kind
    {
        NULL,
        /** A position of the type Object reads such a Long as an Integer. */
        SMALL_LONG,
        EMPTY_OPTIONAL
    }

    /** Visits the parts of the objects of one kind. */
    private interface Shape
    {
        boolean visit(Object value, int depth, boolean isAdding);
    }

    private record Entry(Object kind, Shape shape)
    {
    }

    VerifiedShapes(final Function<Class<?>, JsonClass> classes)
    {
        this.classes = classes;
    }

    /** Returns true if each part of a value is of a kind that has survived at its position. */
    boolean contains(final @Nullable Object value)
    {
        return root.visit(value, 0, false);
    }

    /** Records that a value has survived. */
    void add(final @Nullable Object value)
    {
        root.visit(value, 0, true);
    }

    /** Returns null for an object that other objects of its class do not represent. */
    private static @Nullable Object kindOf(final @Nullable Object value)
    {
        if (value == null)
        {
            return Kind.NULL;
        }
        if (value instanceof Enum)
        {
            return value;
        }
        if (value instanceof Long number && number == number.intValue())
        {
            return Kind.SMALL_LONG;
        }
        if (value instanceof Optional<?> optional && optional.isEmpty())
        {
            return Kind.EMPTY_OPTIONAL;
        }
        return isUnusual(value) ? null : value.getClass();
    }

    private static boolean isUnusual(final Object value)
    {
        if (value instanceof Double number)
        {
            return !Double.isFinite(number);
        }
        if (value instanceof BigDecimal number)
        {
            return number.precision() > MAX_DIGITS || Math.abs((long)number.scale()) > MAX_DIGITS;
        }
        if (value instanceof BigInteger number)
        {
            return number.bitLength() >= Long.SIZE;
        }
        return value instanceof Date date && (date.getTime() < 0 || date.getTime() >= YEAR_10000_MS);
    }

    /** Jackson writes a key with half of a surrogate pair, but cannot read it. */
    private static boolean isUsualKey(final String key)
    {
        for (int i = 0; i < key.length(); i++)
        {
            if (Character.isSurrogate(key.charAt(i)))
            {
                return false;
            }
        }
        return key.length() <= MAX_KEY_LENGTH;
    }

    private final class Position
    {
        private final int nesting;
        private final boolean isKey;
        private final Map<Object, Entry> entries = new ConcurrentHashMap<>();
        /** Avoids the lookup at a position with one kind. A race is harmless, because an entry is immutable. */
        private @Nullable Entry firstEntry;

        Position(final int nesting, final boolean isKey)
        {
            this.nesting = nesting;
            this.isKey = isKey;
        }

        boolean visit(final @Nullable Object value, final int depth, final boolean isAdding)
        {
            final Object kind = kindOf(value);
            // The survival of a container with a comparator does not imply that of one without.
            if (kind == null || depth > MAX_DEPTH || (isAdding && SortedContainers.hasComparator(value)))
            {
                return false;
            }

            Entry entry = firstEntry;
            if (entry == null || entry.kind() != kind)
            {
                entry = isAdding ? add(kind) : entries.get(kind);
            }
            return entry != null && (value == null || entry.shape().visit(value, depth + 1, isAdding));
        }

        private @Nullable Entry add(final Object kind)
        {
            final Entry entry = entries.computeIfAbsent(kind, ignore ->
            {
                final Shape shape = kind instanceof Class<?> type ? shapeOf(type) : SCALAR;
                return shape == null ? null : new Entry(kind, shape);
            });
            if (firstEntry == null)
            {
                firstEntry = entry;
            }
            return entry;
        }

        private @Nullable Shape shapeOf(final Class<?> type)
        {
            if (isKey)
            {
                final Shape key = (value, depth, isAdding) -> !(value instanceof String text) || isUsualKey(text);
                return KEYS.contains(type) ? key : null;
            }
            if (SCALARS.contains(type) || (type.isArray() && type.getComponentType().isPrimitive()))
            {
                return SCALAR;
            }
            if (nesting == MAX_NESTING)
            {
                return null;
            }
            if (type.isArray() || JsonClass.isJdk(type) || type.getPackageName().equals("kotlin.collections"))
            {
                final Shape container = containerShape(type, nesting + 1);
                if (container == null || !SortedContainers.mayBeSorted(type))
                {
                    return container;
                }
                return (value, depth, isAdding) ->
                    !SortedContainers.hasComparator(value) && container.visit(value, depth, isAdding);
            }

            final JsonClass jsonClass = classes.apply(type);
            if (!jsonClass.isPlain())
            {
                return null;
            }
            if (type.getTypeParameters().length > 0)
            {
                return beanShape(jsonClass, nesting + 1);
            }
            return sharedShapes.computeIfAbsent(type, ignore -> beanShape(jsonClass, 0));
        }
    }

    /** A getter that returns anything but its field could change some values and preserve others. */
    private Shape beanShape(final JsonClass type, final int nesting)
    {
        final JsonField[] fields = type.fields().toArray(JsonField[]::new);
        final Position[] positions = new Position[fields.length];
        Arrays.setAll(positions, ignore -> new Position(nesting, false));
        return (value, depth, isAdding) ->
        {
            for (int i = 0; i < fields.length; i++)
            {
                final Object part = fields[i].get(value);
                final Object written = fields[i].getWritten(value);
                final boolean isVerified = fields[i].field().getType().isPrimitive() ?
                    Objects.equals(part, written) : part == written && positions[i].visit(part, depth, isAdding);
                if (!isVerified)
                {
                    return false;
                }
            }
            return true;
        };
    }

    private @Nullable Shape containerShape(final Class<?> type, final int nesting)
    {
        final Position elements = new Position(nesting, false);
        if (type == Optional.class)
        {
            return (value, depth, isAdding) -> elements.visit(((Optional<?>)value).orElse(null), depth, isAdding);
        }
        if (type.isArray())
        {
            return (value, depth, isAdding) -> visitAll(elements, Arrays.asList((Object[])value), depth, isAdding);
        }
        if (Collection.class.isAssignableFrom(type))
        {
            return (value, depth, isAdding) -> visitAll(elements, (Collection<?>)value, depth, isAdding);
        }
        if (!Map.class.isAssignableFrom(type) || type == IdentityHashMap.class)
        {
            return null;
        }

        final Position keys = new Position(nesting, true);
        return (value, depth, isAdding) -> visitAll(keys, ((Map<?, ?>)value).keySet(), depth, isAdding) &&
            visitAll(elements, ((Map<?, ?>)value).values(), depth, isAdding);
    }

    private static boolean visitAll(
        final Position position, final Collection<?> values, final int depth, final boolean isAdding)
    {
        for (final Object value : values)
        {
            if (!position.visit(value, depth, isAdding))
            {
                return false;
            }
        }
        return true;
    }
}
