package io.hearsay.internal.core.testing;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import org.agrona.BitUtil;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Measures the heap and direct memory that is reachable from a set of objects, using this JVM's object layout. Each
 * object counts once. Classes, enums, threads, {@link Reference} objects and explicitly excluded objects are skipped.
 * Not thread-safe, and the measured objects must not change during a measurement.
 */
public final class MemoryFootprint
{
    private static final int ALIGNMENT = 8;
    private static final int MIN_OBJECT_LENGTH = 16;
    private static final String PROJECT_PACKAGE_PREFIX = "io.hearsay.";

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Class<?>, Layout> layouts = new HashMap<>();
    private final Map<String, Long> lengthByOwner = new TreeMap<>();
    private long heapLength;
    private long directLength;

    private record Layout(long length, long[] references)
    {
    }

    private record Found(Object object, String owner)
    {
    }

    public MemoryFootprint()
    {
    }

    /** Excludes objects, and everything that is reachable only through them, from the measurement. */
    public MemoryFootprint exclude(final Object... objects)
    {
        Collections.addAll(seen, objects);
        return this;
    }

    /** Adds all objects that are reachable from a root and have not been counted yet. */
    public MemoryFootprint add(final Object root)
    {
        final ArrayDeque<Found> open = new ArrayDeque<>();
        find(open, root, "");
        while (!open.isEmpty())
        {
            final Found next = open.poll();
            final Class<?> type = next.object().getClass();
            final String owner = type.getName().startsWith(PROJECT_PACKAGE_PREFIX) && !type.isArray() ?
                type.getName().replaceFirst("[$/].*", "").replaceFirst(".*\\.", "") : next.owner();
            if (type.isArray())
            {
                addArray(open, next.object(), type, owner);
            }
            else
            {
                addObject(open, next.object(), type, owner);
            }
        }

        return this;
    }

    /** Returns the total size of the heap objects in bytes. */
    public long heapLength()
    {
        return heapLength;
    }

    /** Returns the total capacity of the direct and memory-mapped buffers in bytes. */
    public long directLength()
    {
        return directLength;
    }

    /** Returns the sum of heap and direct memory in bytes. */
    public long length()
    {
        return heapLength + directLength;
    }

    /**
     * Returns the measured bytes by the simple name of the owning Hearsay class. A shared object is attributed to the
     * first class through which it was reached.
     */
    public Map<String, Long> lengthByOwner()
    {
        return Collections.unmodifiableMap(lengthByOwner);
    }

    private void find(final ArrayDeque<Found> open, final Object object, final String owner)
    {
        final boolean isShared = object == null || object instanceof Class || object instanceof ClassLoader ||
            object instanceof Thread || object instanceof ThreadGroup || object instanceof Module ||
            object instanceof Enum || object instanceof Reference;
        if (!isShared && seen.add(object))
        {
            open.add(new Found(object, owner));
        }
    }

    private void addArray(
        final ArrayDeque<Found> open, final Object array, final Class<?> type, final String owner)
    {
        final int count = java.lang.reflect.Array.getLength(array);
        final long length = UnsafeApi.arrayBaseOffset(type) + (long)UnsafeApi.arrayIndexScale(type) * count;
        addHeap(owner, BitUtil.align(length, ALIGNMENT));
        if (!type.getComponentType().isPrimitive())
        {
            for (final Object element : (Object[])array)
            {
                find(open, element, owner);
            }
        }
    }

    private void addObject(
        final ArrayDeque<Found> open, final Object object, final Class<?> type, final String owner)
    {
        final Layout layout = layouts.computeIfAbsent(type, MemoryFootprint::layout);
        addHeap(owner, layout.length());
        if (object instanceof ByteBuffer buffer && buffer.isDirect() && !isView(buffer))
        {
            directLength += buffer.capacity();
            lengthByOwner.merge(owner, (long)buffer.capacity(), Long::sum);
        }
        else if (object instanceof UnsafeBuffer buffer && buffer.byteBuffer() == null && buffer.byteArray() == null)
        {
            directLength += buffer.capacity();
            lengthByOwner.merge(owner, (long)buffer.capacity(), Long::sum);
        }
        for (final long offset : layout.references())
        {
            find(open, UnsafeApi.getReference(object, offset), owner);
        }
    }

    /** Returns true if a direct buffer is a slice or duplicate that shares another buffer's memory. */
    private static boolean isView(final ByteBuffer buffer)
    {
        Class<?> type = buffer.getClass();
        while (!"DirectByteBuffer".equals(type.getSimpleName()))
        {
            type = type.getSuperclass();
        }

        return UnsafeApi.getReference(buffer, UnsafeApi.objectFieldOffset(type, "att")) != null;
    }

    private void addHeap(final String owner, final long length)
    {
        heapLength += length;
        lengthByOwner.merge(owner, length, Long::sum);
    }

    private static Layout layout(final Class<?> type)
    {
        final List<Long> references = new ArrayList<>();
        long end = MIN_OBJECT_LENGTH;
        for (Class<?> at = type; at != null; at = at.getSuperclass())
        {
            for (final Field field : at.getDeclaredFields())
            {
                if (!Modifier.isStatic(field.getModifiers()))
                {
                    final long offset = UnsafeApi.objectFieldOffset(field);
                    end = Math.max(end, offset + length(field.getType()));
                    if (!field.getType().isPrimitive())
                    {
                        references.add(offset);
                    }
                }
            }
        }

        return new Layout(
            BitUtil.align(end, ALIGNMENT), references.stream().mapToLong(Long::longValue).toArray());
    }

    private static int length(final Class<?> fieldType)
    {
        return UnsafeApi.arrayIndexScale(fieldType.arrayType());
    }
}
