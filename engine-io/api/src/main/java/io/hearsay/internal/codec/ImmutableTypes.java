package io.hearsay.internal.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;

/** Recognizes the types whose decoded values are deeply immutable. */
public final class ImmutableTypes
{
    private static final Set<Class<?>> VALUE_TYPES = Set.of(
        String.class, Boolean.class, Character.class, Byte.class, Short.class, Integer.class, Long.class, Float.class,
        Double.class, BigDecimal.class, BigInteger.class, UUID.class, URI.class, Locale.class, Currency.class,
        Duration.class, Instant.class, LocalDate.class, LocalDateTime.class, LocalTime.class, MonthDay.class,
        OffsetDateTime.class, OffsetTime.class, Period.class, Year.class, YearMonth.class, ZonedDateTime.class,
        ZoneId.class, ZoneOffset.class);

    private ImmutableTypes()
    {
    }

    /** Returns true for primitives, enums, the JDK's value types, and records that consist only of such types. */
    public static boolean contains(final Class<?> type)
    {
        return contains(type, new HashSet<>());
    }

    private static boolean contains(final Class<?> type, final Set<Class<?>> visitedRecords)
    {
        if (!type.isRecord())
        {
            return type.isPrimitive() || type.isEnum() || VALUE_TYPES.contains(type);
        }
        return !visitedRecords.add(type) ||
            Arrays.stream(type.getRecordComponents()).allMatch(each -> contains(each.getType(), visitedRecords));
    }
}
