package io.hearsay.internal.codec;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.google.common.reflect.TypeParameter;
import com.google.common.reflect.TypeToken;
import io.hearsay.Codec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that the codec checks each value that a creator or setter might change, and decodes no others. */
class JsonAssignmentTest
{
    private static final ThreadLocal<int[]> PROBE_COUNT = ThreadLocal.withInitial(() -> new int[1]);

    /** Counts its instances, and thus the times that its owner is decoded. */
    static final class Probe
    {
        Probe()
        {
            PROBE_COUNT.get()[0]++;
        }
    }

    record Probed<T>(T value, Probe probe)
    {
    }

    @JsonPropertyOrder({"low", "high"})
    static class Range
    {
        int low;
        int high;

        public int getLow()
        {
            return low;
        }

        public void setLow(final int low)
        {
            this.low = low;
        }

        public int getHigh()
        {
            return high;
        }

        public void setHigh(final int high)
        {
            this.high = high;
        }
    }

    static final class Clamping extends Range
    {
        @Override
        public void setHigh(final int high)
        {
            super.setHigh(Math.min(high, 1));
        }
    }

    static final class Skipping extends Range
    {
        @Override
        public void setHigh(final int high)
        {
            if (high < 2)
            {
                this.high = high;
            }
        }
    }

    static final class Resetting extends Range
    {
        @Override
        public void setHigh(final int high)
        {
            this.high = high;
            low = 0;
        }
    }

    static final class Throwing extends Range
    {
        @Override
        public void setHigh(final int high)
        {
            Objects.checkIndex(high, 2);
            this.high = high;
        }
    }

    static final class Escaping extends Range
    {
        @Override
        public void setHigh(final int high)
        {
            this.high = high;
            reset(this);
        }

        private static void reset(final Range range)
        {
            range.low = 0;
        }
    }

    static final class Cached extends Range
    {
        private transient int width;

        public int getWidth()
        {
            return width;
        }

        public void setWidth(final int width)
        {
            high = low + width;
        }
    }

    static final class Open extends Range
    {
        public int getWidth()
        {
            return high - low;
        }

        @JsonAnySetter
        void put(final String name, final int value)
        {
            low = value;
        }
    }

    static final class Swapping extends Range
    {
        Swapping()
        {
        }

        @JsonCreator
        Swapping(@JsonProperty("low") final int low, @JsonProperty("high") final int high)
        {
            this.low = high;
            this.high = low;
        }
    }

    @com.fasterxml.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
    @tools.jackson.databind.annotation.JsonDeserialize(builder = Built.Builder.class)
    record Built(int size)
    {
        static final class Builder
        {
            public int size;

            Built build()
            {
                return new Built(Math.min(size, 1));
            }
        }
    }

    record Halved(long size)
    {
        Halved
        {
            size /= 2;
        }
    }

    record Branching(int size)
    {
        Branching(final int size)
        {
            if (size % 2 == 1)
            {
                this.size = 2;
            }
            else if (size == 2)
            {
                this.size = 4;
            }
            else
            {
                this.size = size;
            }
        }
    }

    record Negated(int size)
    {
        Negated
        {
            if (size != 0)
            {
                size = -size;
            }
        }
    }

    record Pooled(int size)
    {
        private static final Pooled EMPTY = new Pooled(0);

        @JsonCreator
        static Pooled of(@JsonProperty("size") final int size)
        {
            new Pooled(size);
            return EMPTY;
        }
    }

    record Sorting(List<Integer> items)
    {
        Sorting
        {
            items.sort(null);
        }
    }

    record NonEmpty(List<Integer> items)
    {
        NonEmpty
        {
            if (items.isEmpty())
            {
                throw new IllegalArgumentException();
            }
        }
    }

    record Guarded(int size, @JsonIgnore String permit)
    {
        Guarded
        {
            if (size > 1 && permit == null)
            {
                throw new IllegalArgumentException();
            }
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static final class Defaulting
    {
        public final String name;
        public String alias;

        @JsonCreator
        Defaulting(@JsonProperty("name") final String name)
        {
            this.name = name;
            alias = name;
        }
    }

    record Item(int id, String text, long time, double price, @JsonIgnore Runnable ignored)
    {
    }

    record Validated(String name, long size, BigDecimal price, List<String> tags, Set<Long> ids, Map<String, Long> sums)
    {
        Validated
        {
            Objects.requireNonNull(name, "name");
            if (name.isBlank() || size < 0 || price.signum() < 0 || ids == null)
            {
                throw new IllegalArgumentException("Invalid item " + name + " of size " + size);
            }
            tags = List.copyOf(tags);
            ids = Set.copyOf(ids);
            sums = Map.copyOf(Objects.requireNonNull(sums));
        }
    }

    static final class Fluent extends Range
    {
        public long id = Long.parseLong("17");
        private List<String> tags = new ArrayList<>();
        private transient boolean isDirty;

        public List<String> getTags()
        {
            return tags;
        }

        public Fluent setTags(final List<String> tags)
        {
            this.tags = Objects.requireNonNull(tags);
            isDirty = true;
            return this;
        }

        @Override
        public void setHigh(final int high)
        {
            super.setHigh(high);
        }
    }

    static class Named
    {
        public final String name;

        Named(final String name)
        {
            this.name = name;
        }
    }

    static final class Account extends Named
    {
        public final long id;
        public List<String> tags = new ArrayList<>();

        private Account(final long id, final String name)
        {
            super(name);
            this.id = id;
        }

        @JsonCreator
        static Account of(@JsonProperty("name") final String name, @JsonProperty("id") final long id)
        {
            return new Account(id, name);
        }
    }

    static List<Arguments> changedValues()
    {
        final Stream<List<Object>> ranges = Stream.of(
            ranges(new Clamping(), new Clamping()), ranges(new Skipping(), new Skipping()),
            ranges(new Resetting(), new Resetting()), ranges(new Throwing(), new Throwing()),
            ranges(new Escaping(), new Escaping()), ranges(new Cached(), new Cached()),
            ranges(new Open(), new Open()), ranges(new Swapping(), new Swapping()));
        final Stream<List<Object>> others = Stream.of(
            List.of(new Built(1), new Built(2)),
            List.of(new Halved(0), new Halved(8)),
            List.of(new Branching(0), new Branching(1)),
            List.of(new Negated(0), new Negated(1)),
            List.of(new Pooled(0), new Pooled(1)),
            List.of(new Guarded(1, "a"), new Guarded(2, "a")),
            List.of(new Sorting(listOf(1)), with(new Sorting(listOf(1)), value -> value.items().add(0))),
            List.of(new NonEmpty(listOf(1)), with(new NonEmpty(listOf(1)), value -> value.items().clear())));
        return Stream.concat(ranges, others).flatMap(pair -> Stream.of(JacksonVersion.values()).map(version ->
            Arguments.of(version, pair.getFirst().getClass(), pair.getFirst(), pair.getLast()))).toList();
    }

    static List<Arguments> ordinaryValues()
    {
        return Stream.of(
            new Item(1, "a", 2, 0.5, null), new Range(), new Fluent(), Account.of("a", 1),
            new Validated("a", 1, BigDecimal.ONE, List.of("b"), Set.of(2L), Map.of("c", 3L)))
            .flatMap(value -> Stream.of(JacksonVersion.values()).map(version -> Arguments.of(version, value))).toList();
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("changedValues")
    void shouldRefuseValueThatWouldChangeEvenAfterAnotherHasPassed(
        final JacksonVersion version, final Class<?> type, final Object preserved, final Object changed)
        throws Exception
    {
        final Codec<Object> codec = version.codecOf(type);
        codec.encode(preserved);

        final String message = assertThrows(IOException.class, () -> codec.encode(changed)).getMessage();
        assertTrue(message.startsWith("The field ") || message.contains("could not be read back"), message);
        codec.encode(preserved);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseOmittedFieldThatTheCreatorWouldFill(final JacksonVersion version) throws Exception
    {
        final Codec<Defaulting> codec = version.codec(Defaulting.class);
        codec.encode(new Defaulting(null));
        codec.encode(new Defaulting("a"));

        assertThrows(IOException.class, () -> codec.encode(with(new Defaulting("a"), value -> value.alias = null)));
    }

    @ParameterizedTest
    @MethodSource("ordinaryValues")
    void shouldDecodeOnlyTheFirstValueOfAnOrdinaryClass(final JacksonVersion version, final Object value)
        throws Exception
    {
        assertEquals(1, countDecodingsInThreeWrites(version, value));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDecodeEachValueWithoutAClassFile(final JacksonVersion version) throws Exception
    {
        try (InputStream input = Range.class.getResourceAsStream("JsonAssignmentTest$Range.class"))
        {
            final Class<?> hidden = MethodHandles.lookup().defineHiddenClass(input.readAllBytes(), true).lookupClass();

            assertEquals(3, countDecodingsInThreeWrites(version, hidden.getDeclaredConstructor().newInstance()));
        }
    }

    private static int countDecodingsInThreeWrites(final JacksonVersion version, final Object value) throws Exception
    {
        final Codec<Object> codec = version.codecOf(probedTypeOf(value.getClass()));
        final Probed<Object> probed = new Probed<>(value, new Probe());
        final int initialCount = PROBE_COUNT.get()[0];
        for (int i = 0; i < 3; i++)
        {
            codec.encode(probed);
        }
        return PROBE_COUNT.get()[0] - initialCount;
    }

    private static <T> Type probedTypeOf(final Class<T> type)
    {
        return new TypeToken<Probed<T>>() {}.where(new TypeParameter<T>() {}, type).getType();
    }

    private static List<Object> ranges(final Range empty, final Range filled)
    {
        filled.low = 2;
        filled.high = 3;
        return List.of(empty, filled);
    }

    private static List<Integer> listOf(final int item)
    {
        return new ArrayList<>(List.of(item));
    }

    private static <T> T with(final T value, final Consumer<T> change)
    {
        change.accept(value);
        return value;
    }
}
