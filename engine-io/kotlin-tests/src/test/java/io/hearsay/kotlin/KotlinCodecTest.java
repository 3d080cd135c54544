package io.hearsay.kotlin;

import java.io.IOException;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.hearsay.Codec;
import io.hearsay.GenericType;
import io.hearsay.internal.codec.JsonCodecs;
import io.hearsay.internal.codec.JsonMapping;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the JSON codecs with Kotlin classes and both versions of Jackson. */
class KotlinCodecTest
{
    private static final String JACKSON_2_MODULE = "com.fasterxml.jackson.module:jackson-module-kotlin";
    private static final String JACKSON_3_MODULE = "tools.jackson.module:jackson-module-kotlin";
    private static final Settings SETTINGS = new Settings(true, 5);

    record Tenant(Tenant parent, Map<String, Settings[]> settings)
    {
    }

    record Paint(Color color, @JsonIgnore Settings ignored)
    {
    }

    static List<Object> defaultMappers()
    {
        return List.of(JsonMapping.Jackson2.newMapper(), JsonMapping.Jackson3.newMapper());
    }

    static List<Arguments> mappersWithoutModule()
    {
        return List.of(
            Arguments.of(new ObjectMapper(), JACKSON_2_MODULE), Arguments.of(new JsonMapper(), JACKSON_3_MODULE));
    }

    @Test
    void shouldConvertDataClassesWithTheDefaultCodecs() throws Exception
    {
        assertRoundTrip(Codec.json(Settings.class), SETTINGS);
        assertRoundTrip(SettingsKt.flagsCodec(), List.of(new Flag("dark", true)));
    }

    @ParameterizedTest
    @MethodSource("defaultMappers")
    void shouldUseTheSameFormatWithBothVersions(final Object mapper) throws Exception
    {
        final Codec<Settings> codec = JsonCodecs.createVerifying(Settings.class, mapper);

        assertEquals("{\"isEnabled\":true,\"percent\":5}", new String(codec.encode(SETTINGS), UTF_8));
        assertRoundTrip(codec, SETTINGS);
        assertRoundTrip(JsonCodecs.createVerifying(Flag.class, mapper), new Flag("dark", true));
        assertEquals("{\"xCoord\":5}", new String(Codec.json(Point.class, mapper).encode(new Point(5)), UTF_8));
        assertRoundTrip(JsonCodecs.createVerifying(Point.class, mapper), new Point(5));
        assertEquals(new Settings(false, 5), codec.decode("{\"percent\":5,\"removed\":1}".getBytes(UTF_8)));
    }

    @ParameterizedTest
    @MethodSource("defaultMappers")
    void shouldPreserveAValueOrRefuseIt(final Object mapper) throws Exception
    {
        final Codec<Profile> profiles = JsonCodecs.createVerifying(Profile.class, mapper);
        for (final Profile profile : SettingsKt.profiles())
        {
            assertRoundTrip(profiles, profile);
        }
        assertRoundTrip(JsonCodecs.createVerifying(Stop.class, mapper), Stop.INSTANCE);

        final Codec<Meter> meters = JsonCodecs.createVerifying(Meter.class, mapper);
        final Meter meter = new Meter("a");
        meter.hit();
        final String message = assertThrows(Exception.class, () -> meters.encode(meter)).getMessage();
        assertTrue(message.startsWith("The field count "), message);
        assertThrows(IllegalArgumentException.class, () -> JsonCodecs.createVerifying(Command.class, mapper));
    }

    @ParameterizedTest
    @MethodSource("defaultMappers")
    @ResourceLock("Probe.count")
    void shouldDecodeOnlyTheFirstValueOfADataClass(final Object mapper) throws Exception
    {
        final Codec<Account> codec = JsonCodecs.createVerifying(Account.class, mapper);
        final Account account = new Account(new Flag("dark", true), List.of("a"), null, new Probe());
        final int count = Probe.count.get();

        codec.encode(account);
        codec.encode(account);
        assertEquals(count + 1, Probe.count.get());
    }

    @ParameterizedTest
    @MethodSource("defaultMappers")
    void shouldRefuseValueThatWouldChangeEvenAfterAnotherHasPassed(final Object mapper) throws Exception
    {
        final Codec<Volume> volumes = JsonCodecs.createVerifying(Volume.class, mapper);
        volumes.encode(new Volume(0));
        assertThrows(IOException.class, () -> volumes.encode(new Volume(8)));
    }

    @ParameterizedTest
    @MethodSource("defaultMappers")
    void shouldRefuseComparatorInsideAKotlinMap(final Object mapper) throws Exception
    {
        final Codec<Map<String, Integer>> maps =
            JsonCodecs.createVerifying(new GenericType<Map<String, Integer>>() {}.type(), mapper);
        maps.encode(SettingsKt.unsortedKeys());
        assertThrows(IOException.class, () -> maps.encode(SettingsKt.sortedKeys()));
    }

    @ParameterizedTest
    @MethodSource("mappersWithoutModule")
    void shouldRejectKotlinClassesWithoutTheModule(final Object mapper, final String dependency)
    {
        assertRejected(dependency, () -> Codec.json(Settings.class, mapper));
        assertRejected(dependency, () -> Codec.json(Tenant.class, mapper));
        assertRejected(dependency, () -> Codec.json(new GenericType<List<? extends Settings>>() {}, mapper));
    }

    @ParameterizedTest
    @MethodSource("mappersWithoutModule")
    void shouldAcceptEnumsAndIgnoredFieldsWithoutTheModule(final Object mapper) throws Exception
    {
        assertRoundTrip(Codec.json(Paint.class, mapper), new Paint(Color.RED, null));
    }

    @Test
    void shouldRejectKotlinClassesIfTheDefaultMapperFindsNoModule()
    {
        final Thread thread = Thread.currentThread();
        final ClassLoader loader = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try
        {
            assertRejected(JACKSON_3_MODULE, () -> Codec.json(Tenant.class));
        }
        finally
        {
            thread.setContextClassLoader(loader);
        }
    }

    private static void assertRejected(final String dependency, final Executable creation)
    {
        final String message = assertThrows(IllegalStateException.class, creation).getMessage();
        assertTrue(message.contains(Settings.class.getName()) && message.contains(dependency), message);
    }

    private static <T> void assertRoundTrip(final Codec<T> codec, final T value) throws Exception
    {
        assertEquals(value, codec.decode(codec.encode(value)));
    }
}
