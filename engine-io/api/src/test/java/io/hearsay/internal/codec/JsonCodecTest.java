package io.hearsay.internal.codec;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.hearsay.Codec;
import io.hearsay.GenericType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the JSON codecs with both versions of Jackson. */
class JsonCodecTest
{
    record Empty()
    {
    }

    record ItemV1(String id)
    {
    }

    record ItemV2(String id, boolean flag, char letter, int count, double price, Long boxed, Empty nested)
    {
    }

    record OrderV1(ItemV1 first, List<ItemV1> items, Map<String, ItemV1> byName, Empty details)
    {
    }

    record OrderV2(ItemV2 first, List<ItemV2> items, Map<String, ItemV2> byName, ItemV2 details, long total)
    {
    }

    static final class EmptyBean
    {
    }

    static final class Bean
    {
        public int count = 7;
    }

    static final class HiddenBean
    {
        private final int count = 5;

        int count()
        {
            return count;
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Sparse(String name)
    {
    }

    record Chain(Instant time, BigDecimal amount, UUID id, TimeUnit unit, ItemV2 item, Chain next)
    {
    }

    record Holder(String name, OrderV1 order)
    {
    }

    record Box<T>(T content)
    {
    }

    record Meeting(ZonedDateTime start, OffsetDateTime end)
    {
    }

    record Blob(byte[] bytes)
    {
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Circle.class, name = "circle"))
    interface Shape
    {
    }

    record Circle(int radius) implements Shape
    {
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Success.class, name = "success"))
    interface Result<T>
    {
    }

    record Success<T>(T value) implements Result<T>
    {
    }

    /** Returns the default mappers, the libraries' own defaults, and the strictest settings. */
    static List<Object> mappers()
    {
        return List.of(
            JsonMapping.Jackson2.newMapper(),
            JsonMapping.Jackson3.newMapper(),
            new ObjectMapper(),
            new JsonMapper(),
            new ObjectMapper().enable(
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES),
            JsonMapper.builder().enable(SerializationFeature.FAIL_ON_EMPTY_BEANS).enable(
                tools.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                tools.jackson.databind.DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                tools.jackson.databind.DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).build());
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldRejectValueWhoseFieldsAreAllHidden(final Object mapper) throws Exception
    {
        final Codec<HiddenBean> codec = Codec.json(HiddenBean.class, mapper);

        final String message = assertThrows(Exception.class, () -> codec.encode(new HiddenBean())).getMessage();
        assertTrue(message.contains("HiddenBean") && message.contains("getters"), message);
        assertEquals(new Sparse(null), convert(mapper, new Sparse(null), Sparse.class));
    }

    @Test
    void shouldKeepTimeZonesBetweenBothVersions() throws Exception
    {
        final ZonedDateTime time = ZonedDateTime.parse("2026-07-01T12:00:00+02:00[Europe/Berlin]");
        final Meeting meeting = new Meeting(time, time.toOffsetDateTime());
        final Codec<Meeting> second = Codec.json(Meeting.class, JsonMapping.Jackson2.newMapper());
        final Codec<Meeting> third = Codec.json(Meeting.class, JsonMapping.Jackson3.newMapper());

        assertEquals(meeting, second.decode(third.encode(meeting)));
        assertEquals(meeting, third.decode(second.encode(meeting)));
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldAcceptAddedAndRemovedFieldsAtAnyDepth(final Object mapper) throws Exception
    {
        final ItemV1 old = new ItemV1("a");
        final ItemV2 full = new ItemV2("a", true, 'x', 1, 2, 3L, new Empty());
        final ItemV2 padded = new ItemV2("a", false, '\0', 0, 0, null, null);
        final ItemV2 blank = new ItemV2(null, false, '\0', 0, 0, null, null);
        final OrderV1 oldOrder = new OrderV1(old, List.of(old), Map.of("k", old), new Empty());

        assertEquals(
            oldOrder, convert(mapper, new OrderV2(full, List.of(full), Map.of("k", full), full, 1), OrderV1.class));
        assertEquals(
            new OrderV2(padded, List.of(padded), Map.of("k", padded), blank, 0),
            convert(mapper, oldOrder, OrderV2.class));
        assertEquals(new Empty(), convert(mapper, old, Empty.class));
        assertEquals(new ItemV1(null), convert(mapper, new Empty(), ItemV1.class));
        assertNotNull(convert(mapper, new Bean(), EmptyBean.class));
        assertEquals(7, convert(mapper, new EmptyBean(), Bean.class).count);
    }

    @ParameterizedTest
    @MethodSource("mappers")
    void shouldConvertGenericTypes(final Object mapper) throws Exception
    {
        final ItemV1 item = new ItemV1("a");
        final Shape shape = new Circle(1);

        assertRoundTrip(Codec.json(new GenericType<List<ItemV1>>() {}, mapper), List.of(item));
        assertRoundTrip(Codec.json(new GenericType<List<? extends Shape>>() {}, mapper), List.of(shape));
        assertRoundTrip(Codec.json(new GenericType<Box<Shape>>() {}, mapper), new Box<>(shape));
        assertRoundTrip(Codec.json(new GenericType<Result<Shape>>() {}, mapper), new Success<>(shape));
        assertRoundTrip(
            Codec.json(new GenericType<Map<Long, List<Shape>>>() {}, mapper), Map.of(1L, List.of(shape, shape)));
    }

    @Test
    void shouldShareTheDefaultCodecOfAGenericType() throws Exception
    {
        final Supplier<Codec<List<Long>>> factory = () -> Codec.json(new GenericType<>() {});
        final Codec<List<Long>> codec = factory.get();

        assertRoundTrip(codec, List.of(1L));
        assertSame(codec, factory.get());
        assertFalse(codec.hasImmutableValues());
    }

    @Test
    <T> void shouldRejectTypeVariables()
    {
        assertThrows(IllegalArgumentException.class, () -> new GenericType<T>() {});
        assertThrows(IllegalArgumentException.class, () -> new GenericType<Map<String, List<? extends T[]>>>() {});
    }

    private static <T> void assertRoundTrip(final Codec<T> codec, final T value) throws Exception
    {
        assertEquals(value, codec.decode(codec.encode(value)));
    }

    private static <T> T convert(final Object mapper, final Object value, final Class<T> type) throws Exception
    {
        return Codec.json(type, mapper).decode(Codec.json(Object.class, mapper).encode(value));
    }

    @Test
    void shouldWriteTheSameJsonWithBothVersionsOfJackson() throws Exception
    {
        final ItemV2 item = new ItemV2("a", true, 'x', 1, 2, 3L, new Empty());

        assertArrayEquals(
            Codec.json(ItemV2.class, JsonMapping.Jackson2.newMapper()).encode(item),
            Codec.json(ItemV2.class).encode(item));
    }

    @Test
    void shouldUseTheSettingsOfTheApplicationsMapper() throws Exception
    {
        final Object mapper =
            JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE).build();

        assertEquals("{\"Id\":\"a\"}", new String(Codec.json(ItemV1.class, mapper).encode(new ItemV1("a")), UTF_8));
        assertThrows(IllegalArgumentException.class, () -> Codec.json(ItemV1.class, "mapper"));
    }

    @Test
    void shouldDeriveImmutabilityFromTheType()
    {
        List.of(String.class, int.class, Long.class, TimeUnit.class, LocalDate.class, Empty.class, Chain.class)
            .forEach(type -> assertTrue(Codec.json(type).hasImmutableValues(), type::getName));
        List.of(Object.class, List.class, Date.class, Bean.class, Holder.class, Box.class, Blob.class, int[].class)
            .forEach(type -> assertFalse(Codec.json(type).hasImmutableValues(), type::getName));
    }
}
