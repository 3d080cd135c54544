package io.hearsay.internal.codec;

import java.math.BigInteger;
import java.time.Month;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.hearsay.Codec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests how a default JSON codec reads what another type, release or version of Jackson has written. */
class JsonDecodingTest
{
    record Limit(String desk, @JsonAlias("maximum") long max)
    {
    }

    record Limits(List<Limit> limits, int count)
    {
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Patch(String name)
    {
    }

    record Named(String name)
    {
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Tagged(String name, String tag)
    {
    }

    record Numbers(int small, Long boxed, BigInteger big, long[] array, Number any, double real)
    {
    }

    enum Priority
    {
        LOW, @JsonAlias("URGENT") HIGH;

        @Override
        public String toString()
        {
            return this == LOW ? "1" : "0";
        }
    }

    record Task(Priority priority, Map<Priority, Integer> counts)
    {
    }

    record Holiday(Month month, Locale locale, Map<Locale, Month> regional)
    {
    }

    record Numbered(@JsonFormat(shape = JsonFormat.Shape.NUMBER) Month month)
    {
    }

    static final class Link
    {
        private String urlPath;

        public String getURLPath()
        {
            return urlPath;
        }

        public void setURLPath(final String urlPath)
        {
            this.urlPath = urlPath;
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldExplainObjectThatHasOnlyAnAddedField(final JacksonVersion version) throws Exception
    {
        final byte[] json = version.codec(Tagged.class).encode(new Tagged(null, "t"));

        final Exception failure = assertThrows(Exception.class, () -> version.codec(Named.class).decode(json));
        assertTrue(failure.getMessage().contains("@JsonInclude"), failure::getMessage);
        assertEquals(new Patch(null), version.codec(Patch.class).decode(json));
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadTheMonthsLocalesAndAcronymsOfBothVersions(final JacksonVersion writer) throws Exception
    {
        final Locale locale = Locale.forLanguageTag("zh-Hant-TW");
        final Holiday holiday = new Holiday(Month.JANUARY, locale, Map.of(locale, Month.DECEMBER));
        final Link link = new Link();
        link.setURLPath("/a");

        for (final JacksonVersion reader : JacksonVersion.values())
        {
            assertEquals(holiday, reader.codec(Holiday.class).decode(writer.codec(Holiday.class).encode(holiday)));
            assertEquals("/a", reader.codec(Link.class).decode(writer.codec(Link.class).encode(link)).getURLPath());
        }
    }

    @Test
    void shouldReadAMonthThatJackson2HasWrittenAsAnIndex() throws Exception
    {
        final JacksonVersion version = JacksonVersion.JACKSON_2;
        final byte[] stored = version.firstReleaseCodec(Numbered.class).encode(new Numbered(Month.MAY));

        assertEquals(Month.MAY, version.codec(Numbered.class).decode(stored).month());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectTrailingTokens(final JacksonVersion version)
    {
        assertFails(version.codec(Limit.class), "{'max':1} 2", "Trailing token");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectObjectOfAnUnrelatedType(final JacksonVersion version)
    {
        assertFails(version.codec(Limit.class), "{'symbol':'a','side':{'desk':'b'}}", "\"symbol\"");
        assertFails(version.codec(Limits.class), "{'limits':[{'desk':'a'},{'symbol':'a'}]}", "\"symbol\"");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptAddedRemovedAndAliasedFields(final JacksonVersion version) throws Exception
    {
        assertEquals(
            new Limits(List.of(new Limit("a", 0), new Limit(null, 0), new Limit(null, 5)), 3),
            decode(version.codec(Limits.class),
                "{'new':[1],'limits':[{'x':{},'desk':'a'},{},{'maximum':5}],'count':3}"));
        assertEquals(new Patch(null), decode(version.codec(Patch.class), "{'added':1}"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectNumberThatWouldBeTruncated(final JacksonVersion version)
    {
        assertFails(version.codec(Long.class), "1.9", "1.9");
        final Codec<Numbers> codec = version.codec(Numbers.class);
        for (final String field : List.of("small", "boxed", "big"))
        {
            assertFails(codec, "{'" + field + "':1.9}", field);
            assertFails(codec, "{'new':0,'" + field + "':1.00000000000000000001}", field);
            assertFails(codec, "{'" + field + "':1e999999999}", field);
        }
        assertFails(codec, "{'array':[1.9]}", "array");
        assertFails(codec, "{'small':4294967297.0}", "small");
        assertFails(codec, "{'boxed':1e30}", "boxed");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptWholeNumberForAnIntegerType(final JacksonVersion version) throws Exception
    {
        assertEquals(
            new Numbers(2, 10_000_000_000L, BigInteger.ZERO, null, 1.5, 2),
            decode(version.codec(Numbers.class), "{'small':2.0,'boxed':1.0E10,'big':-0.0,'any':1.5,'real':2}"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldReadBothFormsOfAnEnum(final JacksonVersion version) throws Exception
    {
        final Codec<Task> codec = version.codec(Task.class);
        final Task task = new Task(Priority.HIGH, Map.of(Priority.LOW, 1));

        assertEquals(task, decode(codec, "{'priority':'HIGH','counts':{'LOW':1}}"));
        assertEquals(task, decode(codec, "{'priority':'0','counts':{'1':1}}"));
        assertEquals(task, decode(codec, "{'priority':'URGENT','counts':{'1':1}}"));
        assertFails(codec, "{'priority':'MEDIUM'}", "MEDIUM");
    }

    private static <T> T decode(final Codec<T> codec, final String json) throws Exception
    {
        return codec.decode(json.replace('\'', '"').getBytes(UTF_8));
    }

    private static void assertFails(final Codec<?> codec, final String json, final String part)
    {
        final String message = assertThrows(Exception.class, () -> decode(codec, json), json).getMessage();
        assertTrue(message.contains(part), message);
    }
}
