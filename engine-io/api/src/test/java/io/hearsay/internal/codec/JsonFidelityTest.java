package io.hearsay.internal.codec;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URI;
import java.sql.Timestamp;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonMerge;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.google.common.collect.ForwardingMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.hearsay.Codec;
import io.hearsay.GenericType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a default JSON codec either preserves a value or refuses to write it. */
class JsonFidelityTest
{
    static final class Basket
    {
        private final List<String> items = new ArrayList<>();

        public List<String> getItems()
        {
            return items;
        }
    }

    static final class Door
    {
        private boolean isLocked;

        public boolean isLocked()
        {
            return isLocked;
        }
    }

    /** Has only an ID in its equals method, and a field without accessors. */
    static final class Entity
    {
        public int id;
        private long version;

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Entity entity && entity.id == id;
        }

        @Override
        public int hashCode()
        {
            return id;
        }
    }

    static final class Email
    {
        public String address = "a@b";
        private int hash;
        private String domain;

        String domain()
        {
            if (domain == null)
            {
                domain = address.substring(address.indexOf('@'));
            }
            return domain;
        }

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Email email && email.address.equals(address);
        }

        @Override
        public int hashCode()
        {
            if (hash == 0)
            {
                hash = address.hashCode();
            }
            return hash;
        }
    }

    static final class Card
    {
        private String number = "n/a";

        public String getNumber()
        {
            return number.length() < 8 ? number : "****" + number.substring(number.length() - 4);
        }

        public void setNumber(final String number)
        {
            this.number = number;
        }
    }

    record Capped(long amount)
    {
        @Override
        public long amount()
        {
            return Math.min(amount, 1_000);
        }
    }

    static final class Headers
    {
        public SortedMap<String, String> replaced = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    static final class MergedHeaders
    {
        @JsonMerge
        public SortedMap<String, String> merged = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    }

    static final class CopiedHeaders
    {
        private SortedMap<String, String> copied = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

        public SortedMap<String, String> getCopied()
        {
            return copied;
        }

        public void setCopied(final SortedMap<String, String> headers)
        {
            copied.putAll(headers);
        }
    }

    /** Hides its map from both <code>instanceof</code> and the spliterator of its keys. */
    static final class Attributes extends AbstractMap<String, String>
    {
        private final Map<String, String> entries;

        Attributes()
        {
            this(new TreeMap<>(String.CASE_INSENSITIVE_ORDER));
        }

        Attributes(final Map<String, String> entries)
        {
            this.entries = entries;
        }

        @Override
        public String put(final String key, final String value)
        {
            return entries.put(key, value);
        }

        @Override
        public Set<Entry<String, String>> entrySet()
        {
            return entries.entrySet();
        }
    }

    static final class Renamed
    {
        private boolean isActive;
        private String mName;

        public boolean isActive()
        {
            return isActive;
        }

        public void setActive(final boolean isActive)
        {
            this.isActive = isActive;
        }

        public String getName()
        {
            return mName;
        }

        public void setName(final String name)
        {
            mName = name;
        }
    }

    static class Event
    {
        public String id = "1";
    }

    static final class Payment extends Event
    {
        public long amount = 900;
    }

    record Order(String symbol)
    {
    }

    record Box<T>(T content)
    {
    }

    record Boxes(Box<Order> typed, Box<Object> untyped)
    {
    }

    @JsonIgnoreProperties("listed")
    static final class Exempt
    {
        public String kept;
        public String listed = "";
        @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
        public String password;
        @JsonIgnoreProperties("id")
        public Event event = new Event();
        private final Object lock = new Object();
        private transient Runnable cache;
        @JsonIgnore
        private Runnable ignored;
        private boolean isHidden;

        @JsonIgnore
        public boolean isHidden()
        {
            return isHidden;
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    static final class Defaulted
    {
        public String currency = "EUR";
    }

    record Day(@JsonFormat(pattern = "yyyy-MM-dd") Date date)
    {
    }

    static final class Money
    {
        private final long cents;
        private String cachedText;

        @JsonCreator
        Money(final String text)
        {
            cents = Long.parseLong(text);
        }

        @JsonValue
        String text()
        {
            cachedText = Long.toString(cents);
            return cachedText;
        }

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Money money && money.cents == cents;
        }

        @Override
        public int hashCode()
        {
            return Objects.hash(cents);
        }
    }

    record Invoice(@JsonProperty("sum") Money total, URI link, Set<Event> events)
    {
    }

    static final class Annotated
    {
        @JsonUnwrapped(prefix = "event_")
        public Event event = new Event();
        @JsonManagedReference
        public List<Child> children = new ArrayList<>();
        public Ring ring = new Ring();
    }

    static final class Child
    {
        public int age;
        @JsonBackReference
        public Annotated parent;
        @JsonAnyGetter
        @JsonAnySetter
        private final Map<String, String> extras = new HashMap<>();
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Ring
    {
        public Ring next = this;
    }

    @SuppressWarnings("serial")
    static final class Page extends ArrayList<String>
    {
        public int total;
    }

    enum Grade
    {
        GOOD, FINE, FAIR
        {
        };

        @Override
        public String toString()
        {
            return "passed";
        }
    }

    sealed interface Discount permits Percent
    {
    }

    record Percent(int percent) implements Discount
    {
    }

    record Offer(Map<String, List<Discount>> discounts)
    {
    }

    static final class Point
    {
        public final int x;

        private Point(final int x, final int y)
        {
            this.x = x + y;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Circle.class))
    interface Shape
    {
    }

    record Circle(int radius) implements Shape
    {
    }

    record Unlisted(int side) implements Shape
    {
    }

    record Campaign(
        @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Percent.class)) Discount first,
        @JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(@JsonSubTypes.Type(Percent.class)) List<Discount> rest,
        @JsonIgnore Runnable ignored)
    {
    }

    record Counted(String name, List<Box<Long>> values, Map<String, Object> details, Shape shape)
    {
        static final AtomicInteger INSTANCES = new AtomicInteger();

        Counted
        {
            INSTANCES.incrementAndGet();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRestoreFinalFields(final JacksonVersion version) throws Exception
    {
        final Basket basket = new Basket();
        basket.getItems().add("book");

        assertEquals(List.of("book"), copy(version.codec(Basket.class), basket).getItems());
        final byte[] stored = version.firstReleaseCodec(Basket.class).encode(basket);
        assertEquals(List.of("book"), version.codec(Basket.class).decode(stored).getItems());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseFieldThatWouldBeLostEvenAfterDefaultValuesHavePassed(final JacksonVersion version) throws Exception
    {
        final Codec<List<Door>> doors = version.codec(new GenericType<List<Door>>() {});
        final Door door = new Door();
        doors.encode(List.of(door));
        door.isLocked = true;
        assertRefused(doors, List.of(new Door(), door), "[1].isLocked", "@JsonProperty");

        final Codec<Set<Entity>> entities = version.codec(new GenericType<Set<Entity>>() {});
        final Entity entity = new Entity();
        entities.encode(Set.of(entity));
        entity.version = 7;
        assertRefused(entities, Set.of(entity), "version", "transient");

        final Page page = new Page();
        page.total = 3;
        assertRefused(version.codec(Page.class), page, "total");
    }

    @ParameterizedTest
    @EnumSource
    void shouldPreserveFieldsWhoseAccessorsHaveOtherNames(final JacksonVersion version) throws Exception
    {
        final Renamed value = new Renamed();
        value.setActive(true);
        value.setName("a");

        final Renamed copy = copy(version.codec(Renamed.class), value);
        assertTrue(copy.isActive());
        assertEquals("a", copy.getName());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseSubclassWithoutTypeId(final JacksonVersion version) throws Exception
    {
        final Codec<Box<Event>> codec = version.codec(new GenericType<Box<Event>>() {});
        codec.encode(new Box<>(new Event()));

        assertRefused(codec, new Box<>(new Payment()), "content", "Payment", "[amount]", "@JsonTypeInfo");
        assertRefused(version.codec(Event.class), new Payment(), "[amount]");

        final Codec<Shape> shapes = version.codec(Shape.class);
        assertEquals(new Circle(1), copy(shapes, new Circle(1)));
        assertRefused(shapes, new Unlisted(1), "Unlisted");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptOnlyJsonTypesInUntypedPositions(final JacksonVersion version) throws Exception
    {
        final Codec<Object> maps = version.codecOf(Map.class);
        for (final Object each : List.of("a", 1, 1L << 40, 0.5, true, List.of(1), Map.of("k", "v")))
        {
            assertEquals(Map.of("total", each), copy(maps, Map.of("total", each)));
        }
        for (final Object each : List.of(
            new BigDecimal("12345678901234567.89"), 1L, Double.NaN, 0.5f, 'c', Set.of(1), Map.of(1, "v"), new byte[1]))
        {
            assertRefused(maps, Map.of("total", each), "[total]");
        }
        assertRefused(version.codecOf(List.class), List.of(new Order("a")), "[0]", "Order", "GenericType");

        final Codec<Boxes> boxes = version.codec(Boxes.class);
        final Order order = new Order("a");
        boxes.encode(new Boxes(new Box<>(order), new Box<>("a")));
        assertRefused(boxes, new Boxes(new Box<>(order), new Box<>(order)), "untyped.content");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseValuesThatAFormatChanges(final JacksonVersion version) throws Exception
    {
        final Codec<Day> days = version.codec(Day.class);
        days.encode(new Day(new Date(0)));
        assertRefused(days, new Day(new Date(1)), "date");

        final Codec<Defaulted> defaults = version.codec(Defaulted.class);
        final Defaulted value = new Defaulted();
        defaults.encode(value);
        value.currency = null;
        assertRefused(defaults, value, "currency");

        assertRefused(version.codec(new GenericType<Box<Collection<Integer>>>() {}), new Box<>(Set.of(1)), "content");

        final Codec<TreeSet<Order>> sorted = version.codec(new GenericType<TreeSet<Order>>() {});
        final TreeSet<Order> orders = new TreeSet<>(Comparator.comparing(Order::symbol));
        orders.add(new Order("a"));
        assertRefused(sorted, orders, "could not be read back");

        final Codec<Map<String, BigDecimal>> amounts = version.codec(new GenericType<Map<String, BigDecimal>>() {});
        amounts.encode(Map.of("total", BigDecimal.ONE));
        assertRefused(amounts, Map.of("total", new BigDecimal("9".repeat(2_000))), "could not be read back");
        assertRefused(amounts, Map.of("k".repeat(60_000), BigDecimal.ONE), "could not be read back");
        assertRefused(amounts, Map.of("\ud83d", BigDecimal.ONE), "could not be read back");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseComparatorThatWouldBeLostEvenAfterNaturalOrderHasPassed(final JacksonVersion version)
        throws Exception
    {
        assertRefused(version.codec(Headers.class), new Headers(), "replaced", "comparator", "@JsonMerge");

        final Codec<Box<Map<String, String>>> maps = version.codec(new GenericType<>() {});
        maps.encode(new Box<>(new TreeMap<>()));
        maps.encode(new Box<>(new TreeMap<>(Comparator.<String>naturalOrder())));
        assertRefused(maps, new Box<>(new TreeMap<>(String.CASE_INSENSITIVE_ORDER)), "content", "comparator");

        final Comparator<Integer> reverse = Comparator.reverseOrder();
        final Codec<Box<TreeSet<Integer>>> sets = version.codec(new GenericType<>() {});
        sets.encode(new Box<>(new TreeSet<>()));
        assertRefused(sets, new Box<>(new TreeSet<>(reverse)), "content", "comparator");

        final Codec<Box<PriorityQueue<Integer>>> heaps = version.codec(new GenericType<>() {});
        heaps.encode(new Box<>(new PriorityQueue<>(List.of(3, 1, 2))));
        assertRefused(heaps, new Box<>(new PriorityQueue<>(reverse)), "content", "comparator");

        final Codec<Box<PriorityBlockingQueue<Integer>>> blocking = version.codec(new GenericType<>() {});
        blocking.encode(new Box<>(new PriorityBlockingQueue<>()));
        assertRefused(blocking, new Box<>(new PriorityBlockingQueue<>(1, reverse)), "content", "comparator");

        final Codec<Box<Queue<Integer>>> queues = version.codec(new GenericType<>() {});
        assertRefused(queues, new Box<>(new PriorityQueue<>()), "content", "PriorityQueue");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseComparatorBehindAWrapper(final JacksonVersion version) throws Exception
    {
        final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        final Codec<Box<Map<String, String>>> maps = version.codec(new GenericType<>() {});
        maps.encode(new Box<>(Collections.unmodifiableMap(new HashMap<>())));
        maps.encode(new Box<>(Collections.unmodifiableMap(new TreeMap<>())));
        maps.encode(new Box<>(Collections.emptyMap()));
        maps.encode(new Box<>(Collections.singletonMap("Host", "a")));
        assertRefused(maps, new Box<>(Collections.unmodifiableMap(headers)), "content", "comparator");
        assertRefused(maps, new Box<>(Collections.synchronizedMap(headers)), "content", "comparator");

        final Codec<Box<Set<String>>> sets = version.codec(new GenericType<>() {});
        sets.encode(new Box<>(Collections.unmodifiableSet(new TreeSet<>())));
        sets.encode(new Box<>(Collections.singleton("Host")));
        assertRefused(sets, new Box<>(Collections.unmodifiableSet(headers.keySet())), "content", "comparator");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseComparatorInsideAMapOfTheApplication(final JacksonVersion version) throws Exception
    {
        final Codec<Box<Map<String, String>>> maps = version.codec(new GenericType<>() {});
        maps.encode(new Box<>(new Attributes(new TreeMap<>())));
        assertRefused(maps, new Box<>(new Attributes()), "content", "comparator");
        assertRefused(maps, new Box<>(new Attributes(new Attributes())), "content", "comparator");

        final Codec<Attributes> exact = version.codec(Attributes.class);
        final Attributes attributes = new Attributes();
        attributes.put("Host", "a");
        assertEquals("a", copy(exact, attributes).entries.get("HOST"));
        assertRefused(exact, new Attributes(new TreeMap<>(Comparator.reverseOrder())), "comparator");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseComparatorInsideAContainerOfALibrary(final JacksonVersion version) throws Exception
    {
        final Codec<Box<Set<String>>> sets = version.codec(new GenericType<>() {});
        final Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        sets.encode(new Box<>(Sets.union(new TreeSet<>(Set.of("a")), ImmutableSet.of("b"))));
        assertRefused(sets, new Box<>(Sets.union(names, Set.of("b"))), "content", "comparator");

        final Codec<Box<Map<String, String>>> maps = version.codec(new GenericType<>() {});
        final Supplier<Map<String, String>> headers = () -> new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        final Map<String, String> forwarding = new ForwardingMap<>()
        {
            @Override
            protected Map<String, String> delegate()
            {
                return headers.get();
            }
        };
        assertRefused(maps, new Box<>(forwarding), "content", "comparator");
    }

    @ParameterizedTest
    @EnumSource
    void shouldPreserveComparatorThatTheClassRestores(final JacksonVersion version) throws Exception
    {
        final MergedHeaders merged = new MergedHeaders();
        merged.merged.put("Host", "a");
        assertEquals("a", copy(version.codec(MergedHeaders.class), merged).merged.get("HOST"));

        final Codec<CopiedHeaders> codec = version.codec(CopiedHeaders.class);
        final CopiedHeaders copied = new CopiedHeaders();
        copied.copied.put("Host", "a");
        assertEquals("a", copy(codec, copied).copied.get("HOST"));
        copied.copied = new TreeMap<>();
        assertRefused(codec, copied, "copied", "comparator");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseGetterThatChangesOnlyLaterValues(final JacksonVersion version) throws Exception
    {
        final Codec<Card> cards = version.codec(Card.class);
        final Card card = new Card();
        cards.encode(card);
        card.setNumber("4111111111111111");
        assertRefused(cards, card, "number");

        final Codec<Capped> amounts = version.codec(Capped.class);
        amounts.encode(new Capped(1));
        assertRefused(amounts, new Capped(1_001), "amount");
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptFilledCachesOfAValueThatIsReadBackEqual(final JacksonVersion version) throws Exception
    {
        final Codec<Box<Email>> codec = version.codec(new GenericType<>() {});
        final Box<Email> box = new Box<>(new Email());
        codec.encode(box);
        final int hash = box.content().hashCode();
        final String domain = box.content().domain();

        final Email copy = copy(codec, box).content();
        assertEquals(hash, copy.hashCode());
        assertEquals(domain, copy.domain());
    }

    @ParameterizedTest
    @EnumSource
    void shouldAdviseConvertingASubclassFromTheJdk(final JacksonVersion version)
    {
        final Codec<Box<Date>> codec = version.codec(new GenericType<>() {});

        assertRefused(codec, new Box<>(new Timestamp(5_000)), "content", "Convert it to a java.util.Date");
    }

    @ParameterizedTest
    @EnumSource
    void shouldPreserveMapEntry(final JacksonVersion version) throws Exception
    {
        final Map.Entry<String, Order> entry = Map.entry("a", new Order("b"));

        assertEquals(entry, copy(version.codec(new GenericType<Map.Entry<String, Order>>() {}), entry));
    }

    @Test
    void shouldRefuseEnumConstantWhoseTextIsAmbiguous() throws Exception
    {
        final Codec<Grade> codec = Codec.json(Grade.class);

        assertEquals(Grade.GOOD, copy(codec, Grade.GOOD));
        assertRefused(codec, Grade.FINE, "Grade");
        assertRefused(codec, Grade.FAIR, "Grade", "a different value");
    }

    @Test
    void shouldPreserveOptionalsAtomicsAndTrees() throws Exception
    {
        final Codec<Box<Optional<Event>>> codec = Codec.json(new GenericType<Box<Optional<Event>>>() {});
        assertEquals(Optional.empty(), copy(codec, new Box<>(Optional.empty())).content());
        assertEquals("1", copy(codec, new Box<>(Optional.of(new Event()))).content().orElseThrow().id);
        assertRefused(codec, new Box<>(Optional.of(new Payment())), "content", "[amount]");

        assertEquals(5, copy(Codec.json(AtomicLong.class), new AtomicLong(5)).get());
        final JsonNode tree = JsonNodeFactory.instance.objectNode().put("id", 5L);
        assertEquals(5, copy(Codec.json(JsonNode.class), tree).get("id").asLong());
    }

    @ParameterizedTest
    @EnumSource
    void shouldExemptTransientAndIgnoredFields(final JacksonVersion version) throws Exception
    {
        final Exempt value = new Exempt();
        value.kept = "a";
        value.listed = "b";
        value.password = "c";
        value.event.id = "d";
        value.cache = () -> {};
        value.ignored = () -> {};
        value.isHidden = true;

        final Exempt copy = copy(version.codec(Exempt.class), value);
        assertEquals("a", copy.kept);
        assertNull(copy.password);
    }

    @ParameterizedTest
    @EnumSource
    void shouldPreserveAnnotatedClasses(final JacksonVersion version) throws Exception
    {
        final Event second = new Event();
        second.id = "2";
        final Invoice invoice = new Invoice(new Money("5"), URI.create("urn:a"), Set.of(new Event(), second));
        assertEquals(invoice.total(), copy(version.codec(Invoice.class), invoice).total());

        final Campaign campaign = new Campaign(new Percent(1), List.of(new Percent(2)), null);
        assertEquals(campaign, copy(version.codec(Campaign.class), campaign));

        final Annotated value = new Annotated();
        value.event.id = "7";
        value.children.add(new Child());
        value.children.get(0).parent = value;
        value.children.get(0).extras.put("k", "v");
        final Annotated copy = copy(version.codec(Annotated.class), value);
        assertEquals("7", copy.event.id);
        assertSame(copy, copy.children.get(0).parent);
        assertSame(copy.ring, copy.ring.next);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectUnreadableTypeWhenTheCodecIsCreated(final JacksonVersion version)
    {
        assertUnreadable(version, Discount.class, "Discount is abstract", "@JsonTypeInfo");
        assertUnreadable(version, Offer.class, "discounts[][]", "Discount");
        assertUnreadable(version, Point.class, "Point has no constructor", "@JsonCreator");
        assertUnreadable(version, new GenericType<Box<Point[]>>() {}.type(), "content[]", "Point");
        assertUnreadable(version, new GenericType<Map<Point, String>>() {}.type(), "Key deserializer", "Point");
    }

    @Test
    void shouldRejectTypeThatNeedsAMissingModule()
    {
        assertUnreadable(JacksonVersion.JACKSON_2, new GenericType<Box<Optional<String>>>() {}.type(), "jdk8");
    }

    @Test
    void shouldLeaveTheChecksToAnApplicationsMapper() throws Exception
    {
        final JsonMapper mapper = new JsonMapper();

        assertEquals("{\"percent\":1}", new String(Codec.json(Discount.class, mapper).encode(new Percent(1)), UTF_8));
        assertEquals(Event.class, copy(Codec.json(Event.class, mapper), new Payment()).getClass());
    }

    @ParameterizedTest
    @EnumSource
    @ResourceLock("Counted.INSTANCES")
    void shouldDecodeOnlyTheFirstValueOfAShape(final JacksonVersion version) throws Exception
    {
        final Codec<Counted> codec = version.codec(Counted.class);
        final Counted first = new Counted("a", List.of(new Box<>(1L)), Map.of("k", 1), new Circle(1));
        final Counted second = new Counted("b", List.of(new Box<>(2L), new Box<>(3L)), Map.of("l", 2), new Circle(2));
        final int instances = Counted.INSTANCES.get();

        codec.encode(first);
        codec.encode(second);
        assertEquals(instances + 1, Counted.INSTANCES.get());
    }

    private static <T> T copy(final Codec<T> codec, final T value) throws Exception
    {
        return codec.decode(codec.encode(value));
    }

    private static <T> void assertRefused(final Codec<T> codec, final T value, final String... parts)
    {
        assertContains(assertThrows(Exception.class, () -> codec.encode(value), value::toString), parts);
    }

    private static void assertUnreadable(final JacksonVersion version, final Type type, final String... parts)
    {
        assertContains(assertThrows(IllegalArgumentException.class, () -> version.codecOf(type)), parts);
    }

    private static void assertContains(final Exception failure, final String... parts)
    {
        List.of(parts).forEach(part -> assertTrue(failure.getMessage().contains(part), failure::getMessage));
    }
}
