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
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.hearsay.Codec;
import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingSupplier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Passes generated values between the default codecs of both versions of Jackson and of Hearsay 1.0.0. Each test keeps
 * its codecs for all seeds, so most values are written without being verified again.
 */
class JsonPropertyTest
{
    private static final int SEEDS = Seeded.count(200, 5_000);

    enum Side
    {
        BUY, SELL;

        @Override
        public String toString()
        {
            return this == BUY ? "bid" : "ask";
        }
    }

    record Numbers(byte b, short s, int i, long l, float f, double d, Long boxed, BigDecimal decimal, BigInteger big)
    {
    }

    record Times(
        Instant instant, LocalDate date, LocalTime time, LocalDateTime local, OffsetDateTime offset,
        ZonedDateTime zoned, Duration duration, Period period, Date legacy)
    {
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({@JsonSubTypes.Type(Leaf.class), @JsonSubTypes.Type(Branch.class)})
    sealed interface Tree permits Leaf, Branch
    {
    }

    record Leaf(String text, char letter, boolean isOn, Side side, UUID id, Currency currency) implements Tree
    {
    }

    record Branch(List<Tree> children, Map<String, Numbers> numbers, Map<Side, Set<Long>> sets, Times times)
        implements Tree
    {
    }

    record Untyped(Object value)
    {
    }

    @Test
    void shouldPreserveTypedValuesBetweenAllCodecs()
    {
        final Map<JacksonVersion, Codec<Tree>> codecs = forEachVersion(version -> version.codec(Tree.class));
        final Map<JacksonVersion, Codec<Tree>> old = forEachVersion(version -> version.firstReleaseCodec(Tree.class));
        Seeded.run(SEEDS, random ->
        {
            final Tree tree = new Values(random).tree(3);
            codecs.forEach((version, writer) ->
            {
                final byte[] json = call(() -> writer.encode(tree));
                assertEquals(new String(call(() -> old.get(version).encode(tree)), UTF_8), new String(json, UTF_8));
                assertEquals(tree, call(() -> old.get(version).decode(json)));
                codecs.values().forEach(reader -> assertEquals(tree, call(() -> reader.decode(json))));
            });
        });
    }

    @Test
    void shouldRefuseExactlyTheUntypedValuesThatWouldChange()
    {
        final Map<JacksonVersion, Codec<Untyped>> codecs = forEachVersion(version -> version.codec(Untyped.class));
        final Map<JacksonVersion, Codec<Untyped>> old =
            forEachVersion(version -> version.firstReleaseCodec(Untyped.class));
        final Set<Boolean> outcomes = new HashSet<>();
        Seeded.run(4 * SEEDS, random ->
        {
            final Untyped value = new Untyped(new Values(random).untyped(3));
            codecs.forEach((version, writer) ->
            {
                final Codec<Untyped> unchecked = old.get(version);
                final boolean survives = value.equals(call(() -> unchecked.decode(unchecked.encode(value))));
                outcomes.add(survives);
                if (survives)
                {
                    final byte[] json = call(() -> writer.encode(value));
                    codecs.values().forEach(reader -> assertEquals(value, call(() -> reader.decode(json))));
                }
                else
                {
                    final Exception failure =
                        assertThrows(Exception.class, () -> writer.encode(value), value::toString);
                    assertTrue(failure.getMessage().startsWith("The field value"), failure::getMessage);
                }
            });
        });
        assertEquals(Set.of(true, false), outcomes);
    }

    private static <T> Map<JacksonVersion, T> forEachVersion(final Function<JacksonVersion, T> factory)
    {
        final Map<JacksonVersion, T> results = new EnumMap<>(JacksonVersion.class);
        Arrays.stream(JacksonVersion.values()).forEach(version -> results.put(version, factory.apply(version)));
        return results;
    }

    private static <T> T call(final ThrowingSupplier<T> supplier)
    {
        return assertDoesNotThrow(supplier);
    }

    /** Generates values, and favors the limits of each type. */
    private record Values(SplittableRandom random)
    {
        Tree tree(final int depth)
        {
            if (depth == 0 || random.nextInt(3) == 0)
            {
                return new Leaf(orNull(text()), letter(), random.nextBoolean(), orNull(side()), orNull(id()),
                    Currency.getInstance(oneOf("EUR", "JPY", "XXX")));
            }
            return new Branch(orNull(list(() -> orNull(tree(depth - 1)))), map(this::key, () -> orNull(numbers())),
                map(this::side, () -> new HashSet<>(list(this::whole))), orNull(times()));
        }

        Object untyped(final int depth)
        {
            return switch (random.nextInt(depth == 0 ? 7 : 11))
            {
                case 0 -> orNull(text());
                case 1 -> random.nextInt();
                case 2 -> whole();
                case 3 -> real();
                case 4 -> random.nextBoolean();
                case 5 -> big();
                case 6 -> oneOf(decimal(), side(), id(), letter(), 0.5f, (short)1, new Untyped(1), new Date(0));
                case 7 -> list(() -> untyped(depth - 1));
                case 8 -> new HashSet<>(list(() -> untyped(depth - 1)));
                case 9 -> map(this::key, () -> untyped(depth - 1));
                default -> map(() -> oneOf(key(), key(), 1, side()), () -> untyped(depth - 1));
            };
        }

        private Numbers numbers()
        {
            return new Numbers((byte)whole(), (short)whole(), (int)whole(), whole(), (float)real(), real(),
                orNull(whole()), orNull(decimal()), orNull(big()));
        }

        private Times times()
        {
            final long endOfSummerTime = Instant.parse("2026-10-25T01:00:00Z").getEpochSecond();
            final long seconds = oneOf(0L, -1L, endOfSummerTime + random.nextInt(-3_600, 3_600), whole() >> 10);
            final Instant instant = Instant.ofEpochSecond(seconds, oneOf(0, 1_000_000, random.nextInt(1_000_000_000)));
            final LocalDateTime local = LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
            final ZoneId zone = ZoneId.of(oneOf("Z", "UTC", "+05:45", "-00:00:01", "Europe/Berlin", "Asia/Kolkata"));
            return new Times(
                oneOf(instant, Instant.MIN, Instant.MAX), oneOf(local.toLocalDate(), LocalDate.MIN, LocalDate.MAX),
                local.toLocalTime(), local, OffsetDateTime.ofInstant(instant, zone), instant.atZone(zone),
                Duration.ofSeconds(seconds, instant.getNano()), Period.of((int)whole(), (int)whole(), (int)whole()),
                new Date(random.nextLong(200_000_000_000_000L)));
        }

        private long whole()
        {
            return oneOf(0L, Long.MIN_VALUE, Long.MAX_VALUE, random.nextLong() >> random.nextInt(Long.SIZE));
        }

        private double real()
        {
            return oneOf(-0.0, 1.0, Double.NaN, Double.NEGATIVE_INFINITY, Double.MIN_VALUE, random.nextDouble(),
                Double.longBitsToDouble(random.nextLong()));
        }

        private BigInteger big()
        {
            return BigInteger.valueOf(whole()).shiftLeft(oneOf(0, 0, 100));
        }

        private BigDecimal decimal()
        {
            return new BigDecimal(big(), random.nextInt(-30, 30));
        }

        private char letter()
        {
            return oneOf('a', ' ', '"', '\\', '\0', '\ud83d', '\ude00', (char)random.nextInt(Character.MAX_VALUE + 1));
        }

        private String text()
        {
            return String.join("", list(() -> oneOf("null", "1", String.valueOf(letter()), String.valueOf(letter()))));
        }

        private String key()
        {
            return new String(text().getBytes(UTF_8), UTF_8); // Jackson cannot read half of a surrogate pair in a key.
        }

        private Side side()
        {
            return oneOf(Side.values());
        }

        private UUID id()
        {
            return new UUID(whole(), whole());
        }

        private <T> List<T> list(final Supplier<T> element)
        {
            return new ArrayList<>(Stream.generate(element).limit(random.nextInt(4)).toList());
        }

        private <K, V> Map<K, V> map(final Supplier<K> key, final Supplier<V> value)
        {
            final Map<K, V> map = new HashMap<>();
            list(key).forEach(each -> map.put(each, value.get()));
            return map;
        }

        private <T> T orNull(final T value)
        {
            return random.nextInt(8) == 0 ? null : value;
        }

        @SafeVarargs
        private <T> T oneOf(final T... choices)
        {
            return choices[random.nextInt(choices.length)];
        }
    }
}
