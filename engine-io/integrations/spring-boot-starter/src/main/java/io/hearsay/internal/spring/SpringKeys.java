package io.hearsay.internal.spring;

import java.lang.reflect.Field;
import java.util.List;

import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.data.domain.KeysetScrollPosition;
import org.springframework.data.domain.Limit;
import org.springframework.data.domain.OffsetScrollPosition;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Unwraps the classes that Spring commonly puts into cache keys, so that they need no key function. */
final class SpringKeys
{
    private static final Field KEY_PARAMETERS = ReflectionUtils.findField(SimpleKey.class, "params");
    private static final boolean HAS_SPRING_DATA =
        ClassUtils.isPresent("org.springframework.data.domain.Limit", SpringKeys.class.getClassLoader());

    static
    {
        ReflectionUtils.makeAccessible(KEY_PARAMETERS);
    }

    private SpringKeys()
    {
    }

    /** Returns the contents of a key, or the key itself if its class is not one of Spring's. */
    static Object contentsOf(final Object key)
    {
        if (key instanceof SimpleKey)
        {
            return ReflectionUtils.getField(KEY_PARAMETERS, key);
        }
        return HAS_SPRING_DATA ? SpringData.contentsOf(key) : key;
    }

    /** Isolates the references to an optional dependency. */
    private static final class SpringData
    {
        static Object contentsOf(final Object key)
        {
            if (key instanceof PageRequest page)
            {
                return List.of(page.getPageNumber(), page.getPageSize(), page.getSort());
            }
            if (key instanceof Sort.Order order)
            {
                return List.of(
                    order.getProperty(), order.getDirection(), order.isIgnoreCase(), order.getNullHandling());
            }
            if (key instanceof OffsetScrollPosition position)
            {
                return position.isInitial() ? List.of("offset") : List.of("offset", position.getOffset());
            }
            if (key instanceof KeysetScrollPosition position)
            {
                return List.of(position.getKeys(), position.getDirection());
            }
            if (key instanceof Limit limit)
            {
                return limit.isLimited() ? List.of(limit.max()) : List.of();
            }
            if (key instanceof Pageable page && page.isUnpaged())
            {
                return List.of(page.getSort());
            }
            return key instanceof Sort sort ? sort.toList() : key;
        }
    }
}
