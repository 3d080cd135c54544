package io.hearsay.internal.cache;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.ClearCause;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class ValueDigestTest
{
    /** Is not serializable, and refers to itself and to a resource, like a JPA entity. */
    private static final class Entity
    {
        final List<Entity> related = new ArrayList<>(List.of(this));
        final transient AutoCloseable session = Stream.empty();
        final transient Object data;

        Entity(final Object data)
        {
            this.data = data;
        }
    }

    @Test
    void shouldMatchOnlyTheSameState()
    {
        final List<Long> digests = digests();

        assertEquals(digests, digests());
        assertEquals(digests.size(), Set.copyOf(digests).size());
        assertFalse(digests.contains(ValueDigest.NONE));
    }

    @Test
    void shouldMatchNothingIfAValueCannotBeReadCompletely()
    {
        assertEquals(ValueDigest.NONE, ValueDigest.of(new Entity(Thread.currentThread())));
        assertEquals(ValueDigest.NONE, ValueDigest.of(IntStream.range(0, 100_001).boxed().toList()));
    }

    private static List<Long> digests()
    {
        return Stream.of(null, 1, 1L, "1", new byte[]{1}, new BigDecimal("1.0"), new BigDecimal("1.00"),
            Optional.of(1), Optional.empty(), DayOfWeek.MONDAY, ClearCause.LATE_CONTACT, ClearCause.INVALIDATION,
            LocalDate.EPOCH, Map.of("k", new Entity(1)), Map.of("k", new Entity(2)), Map.entry(1, 2), new Object(),
            IntStream.range(0, 20).mapToObj(Entity::new).collect(Collectors.toSet()), Map.of(1, 2, 3, 4),
            Map.of(1, 4, 3, 2), Collections.unmodifiableSet(new LinkedHashSet<>(List.of(1, 2))),
            Collections.unmodifiableSet(new LinkedHashSet<>(List.of(2, 1))))
            .map(data -> ValueDigest.of(new Entity(data))).toList();
    }
}
