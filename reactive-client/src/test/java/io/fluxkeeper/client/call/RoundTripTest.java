package io.fluxkeeper.client.call;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fluxkeeper.client.Codec;
import io.fluxkeeper.client.support.GenericType;
import io.fluxkeeper.client.support.TypedCodec;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** What a JSON codec stores is read back equal, or the write is refused. */
@SuppressWarnings({"UnusedVariable", "NullOptional"}) // the values have fields that only Jackson and the check read
class RoundTripTest {
    private static final ZonedDateTime BERLIN = ZonedDateTime.parse("2027-01-10T09:00+01:00[Europe/Berlin]");
    private static final BigInteger MODULUS = BigInteger.ONE.shiftLeft(4096).subtract(BigInteger.ONE);

    record Box<T>(T content) {}

    record Loose(Object content) {}

    record Tagged<T>(T content, Object tag) {}

    record Contact(String name, Optional<String> mail, OptionalLong phone) {}

    record Day(@JsonFormat(pattern = "yyyy-MM-dd HH:mm VV") ZonedDateTime start) {}

    record Key(byte[] bytes, String[] uses) {}

    record Chain(Chain next) {}

    record Secretive(String name, @JsonIgnore String secret) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    sealed interface Shape {}

    record Circle(long radius) implements Shape {}

    enum Mode {
        PLAIN,
        SPECIAL {}
    }

    static class Animal {
        public String name = "Rex";
    }

    static class Dog extends Animal {}

    static final class Forgetful {
        private int count;

        Forgetful counted() {
            count++;
            return this;
        }

        public String getName() {
            return "a";
        }
    }

    static final class WriteOnly {
        public final int size;

        WriteOnly(int size, int factor) {
            this.size = size * factor;
        }
    }

    @JsonIgnoreProperties("scratch")
    static final class Bean {
        private final Object lock = new Object();
        private final AtomicInteger uses = new AtomicInteger();
        private transient long loadedAt = System.nanoTime();
        private List<String> tags;
        public long scratch = System.nanoTime();

        @JsonProperty("renamed")
        private long size = 5;

        public List<String> getTags() {
            return tags == null ? List.of() : tags;
        }

        @JsonIgnore
        public int getUses() {
            synchronized (lock) {
                return uses.addAndGet((int) loadedAt | 1);
            }
        }

        Bean used() {
            getUses();
            return this;
        }
    }

    static final class CachedHash {
        public String name = "a";
        private int hash;

        @Override
        public int hashCode() {
            hash = hash == 0 ? name.hashCode() : hash;
            return hash;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof CachedHash that && name.equals(that.name);
        }
    }

    static final class Parent {
        @JsonManagedReference
        public Child child;
    }

    static final class Child {
        public int age;

        @JsonBackReference
        public Parent parent;
    }

    private static Type generic(Class<?> raw, Type... arguments) {
        return new GenericType(raw, List.of(arguments));
    }

    private static Chain chain(int depth) {
        return Stream.iterate(new Chain(null), Chain::new)
                .skip(depth - 1)
                .findFirst()
                .orElseThrow();
    }

    private static Object writtenAndRead(Codec codec, Object value, Type type) {
        TypedCodec<Object> typed = new TypedCodec<>(codec, type);
        return typed.read(typed.write(value));
    }

    static Stream<Object> exact() {
        return Stream.of(
                BERLIN,
                BERLIN.withZoneSameInstant(ZoneId.of("UTC")),
                BERLIN.withZoneSameInstant(ZoneId.of("Etc/UTC")),
                BERLIN.withZoneSameInstant(ZoneOffset.UTC),
                ZonedDateTime.parse("2027-10-31T02:30+02:00[Europe/Berlin]").withLaterOffsetAtOverlap(),
                BERLIN.toOffsetDateTime().withNano(1),
                OffsetTime.parse("09:00+01:00"),
                LocalDateTime.parse("2027-01-10T09:00:00.000000001"),
                Instant.ofEpochSecond(-1, 1),
                Duration.ofNanos(-1),
                new Day(BERLIN),
                MODULUS,
                new BigDecimal("1.10"),
                new BigDecimal("1E+3"),
                Double.NaN,
                -0.0,
                Float.NEGATIVE_INFINITY,
                5L,
                "\ud83d",
                new Contact("a", Optional.of("b"), OptionalLong.of(5)),
                new Contact("a", Optional.empty(), OptionalLong.empty()),
                new Loose(Map.of("a", List.of(1, 1.5, true, "b", 1L << 40))));
    }

    @ParameterizedTest
    @MethodSource
    void exact(Object value) {
        Box<Object> box = new Box<>(value);

        assertThat(writtenAndRead(Codec.json(), value, value.getClass())).isEqualTo(value);
        assertThat(writtenAndRead(Codec.json(), box, generic(Box.class, value.getClass())))
                .isEqualTo(box);
    }

    @Test
    void longStringsAndDeepValuesComeBack() {
        Map<String, String> large = Map.of("k".repeat(60_000), "v".repeat(20_000_001));

        assertThat(large.equals(writtenAndRead(Codec.json(), large, generic(Map.class, String.class, String.class))))
                .isTrue();
        assertThat(writtenAndRead(Codec.json(), chain(200), Chain.class)).isEqualTo(chain(200));
    }

    @Test
    void polymorphicElementsKeepTheirTypes() {
        List<Shape> shapes = List.of(new Circle(1));

        assertThat(writtenAndRead(Codec.json(), shapes, generic(List.class, Shape.class)))
                .isEqualTo(shapes);
        assertThat(writtenAndRead(Codec.json(), new Box<>(shapes.getFirst()), generic(Box.class, Shape.class)))
                .isEqualTo(new Box<>(shapes.getFirst()));
    }

    static Stream<Arguments> harmless() {
        Parent parent = new Parent();
        parent.child = new Child();
        parent.child.parent = parent;
        Key key = new Key(new byte[] {1}, new String[] {"sign"});
        return Stream.of(
                arguments(new Animal(), Animal.class),
                arguments(new Bean().used(), Bean.class),
                arguments(List.copyOf(new HashSet<>(List.of(new CachedHash()))), generic(List.class, CachedHash.class)),
                arguments(parent, Parent.class),
                arguments(new Secretive("a", "b"), Secretive.class),
                arguments(key, Key.class),
                arguments(new int[][] {{1}}, int[][].class),
                arguments(new Key[] {key}, Key[].class),
                arguments(Set.of(key, new Key(new byte[0], null), new Key(null, null)), generic(Set.class, Key.class)),
                arguments(new CopyOnWriteArrayList<>(List.of(5L)), generic(List.class, Long.class)),
                arguments(Map.of("a", 5L).values(), generic(Collection.class, Long.class)),
                arguments(Map.of(new UUID(1, 2), BERLIN), generic(Map.class, UUID.class, ZonedDateTime.class)),
                arguments(Map.of(LocalDate.EPOCH, 5L), generic(Map.class, LocalDate.class, Long.class)),
                arguments(Map.of(Mode.SPECIAL, Mode.SPECIAL), generic(Map.class, Mode.class, Mode.class)),
                arguments(Map.entry("a", 5L), generic(Map.Entry.class, String.class, Long.class)),
                arguments(
                        new Box<>(List.of(new Box<>(key))),
                        generic(Box.class, generic(List.class, generic(Box.class, Key.class)))),
                arguments(new Box<>(ByteBuffer.allocateDirect(2)), generic(Box.class, ByteBuffer.class)),
                arguments(new Circle(1), Shape.class),
                arguments(Mode.SPECIAL, Mode.class),
                arguments(JsonNodeFactory.instance.objectNode().put("a", 5L), JsonNode.class),
                arguments(Path.of("/etc"), Path.class),
                arguments(ZoneId.of("Europe/Berlin"), ZoneId.class),
                arguments(UTF_8, Charset.class),
                arguments(Locale.GERMANY, Locale.class),
                arguments(new Timestamp(5), Timestamp.class),
                arguments(new Shape[] {new Circle(1)}, Shape[].class),
                arguments(new InetSocketAddress("127.0.0.1", 80), InetSocketAddress.class),
                arguments(Pattern.compile("a+"), Pattern.class),
                arguments(new AtomicInteger(5), AtomicInteger.class));
    }

    @ParameterizedTest
    @MethodSource
    void harmless(Object value, Type type) {
        assertThatNoException().isThrownBy(() -> writtenAndRead(Codec.json(), value, type));
        assertThatNoException().isThrownBy(() -> Values.encode(Codec.json(), value));
    }

    @Test
    void aUrlIsComparedWithoutResolvingItsHost() throws IOException {
        URL url = URL.of(URI.create("http://127.0.0.1/a"), new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL any) {
                throw new AssertionError("opened");
            }

            @Override
            protected boolean equals(URL one, URL other) {
                throw new AssertionError("compared by address");
            }
        });

        assertThat(writtenAndRead(Codec.json(), new Box<>(url), generic(Box.class, URL.class)))
                .hasToString("Box[content=http://127.0.0.1/a]");
    }

    static Stream<Arguments> refused() {
        Timestamp precise = new Timestamp(0);
        precise.setNanos(1);
        return Stream.of(
                arguments(
                        new Loose(5L),
                        "Loose.content is a java.lang.Long, but would be read back as a java.lang.Integer. Declare"),
                arguments(new Loose(Double.NaN), "Loose.content is a java.lang.Double"),
                arguments(new Loose(Set.of(1)), "would be read back as a java.util.ArrayList"),
                arguments(new Loose(Map.of(1, 1)), "Loose.content[1] would not be read back with the same key"),
                arguments(new Loose(Map.of("a", List.of(1, new Animal()))), "Loose.content[a][1] is a"),
                arguments(List.of(new Loose(1), new Loose(BERLIN)), "value[1].content is a java.time.ZonedDateTime"),
                arguments(List.of(new Circle(1)), "Declare its type with as(type)"),
                arguments(new Tagged<>(5L, 5L), "Tagged.tag is a java.lang.Long"),
                arguments(new Box<>(new Loose(5L)), "Box.content.content is a java.lang.Long"),
                arguments(Map.of(new Circle(1), 1), "would not be read back with the same key"),
                arguments(new Day(BERLIN.withSecond(1)), "Day.start would be read back as another value"),
                arguments(new Contact("a", null, OptionalLong.empty()), "Contact.mail is null"),
                arguments(new Forgetful().counted(), "Forgetful.count would not be stored. Annotate it"),
                arguments(new WriteOnly(1, 2), "ZnodeData.json"),
                arguments(precise, "would be read back as another value"),
                arguments(Pattern.compile("a", Pattern.CASE_INSENSITIVE), "would be read back as another value"),
                arguments(Map.of("key", MODULUS.pow(10)), "could not be read back"),
                arguments("a\ud83d", "half of a surrogate pair at index 1"));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource
    void refused(Object value, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Values.encode(Codec.json(), value))
                .withMessageContaining(message);
    }

    static Stream<Arguments> refusedAsItsDeclaredType() {
        return Stream.of(
                arguments(new Dog(), Animal.class),
                arguments(Set.of(new Dog()), generic(Set.class, Animal.class)),
                arguments(new Box<>(5L), Box.class),
                arguments(new ArrayList<>(List.of(5L)), ArrayList.class),
                arguments(5L, Number.class),
                arguments(new BigDecimal("1.10"), Object.class),
                arguments(Optional.empty(), generic(Optional.class, String.class)));
    }

    @ParameterizedTest
    @MethodSource
    void refusedAsItsDeclaredType(Object value, Type type) {
        for (Codec codec : List.of(Codec.json(), Codec.jackson(new ObjectMapper().findAndRegisterModules()))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new TypedCodec<>(codec, type).write(value))
                    .withMessageContaining("would be read back as");
        }
    }

    static class Counted {
        static final AtomicInteger READS = new AtomicInteger();

        private String unset;
        public int number;

        public String getUnset() {
            READS.incrementAndGet();
            return unset;
        }
    }

    @Test
    void aSetOfObjectsWithoutEqualsIsCheckedInLinearTime() {
        Set<Counted> set = new HashSet<>();
        for (int i = 0; i < 1_000; i++) {
            Counted element = new Counted();
            element.number = i;
            set.add(element);
        }
        Counted.READS.set(0);

        new TypedCodec<>(Codec.json(), generic(Set.class, Counted.class)).write(set);

        assertThat(Counted.READS).hasValueLessThan(10 * set.size());
    }

    static class Foreign {
        public String name = "a";
        public long handle;
    }

    abstract static class WithoutHandle {
        @JsonIgnore
        public long handle;
    }

    @Test
    void aFieldThatAMixInIgnoresMayBeLost() {
        Foreign value = new Foreign();
        value.handle = 7;

        byte[] data =
                Values.encode(Codec.jackson(new ObjectMapper().addMixIn(Foreign.class, WithoutHandle.class)), value);

        assertThat(data).asString(UTF_8).isEqualTo("{\"name\":\"a\"}");
    }

    @Test
    void nestingBeyondTheParsersLimitIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> Values.encode(Codec.json(), chain(1_001)));
    }

    @Test
    void anApplicationsMapperKeepsZonesOrRefuses() {
        ObjectMapper numbers = new ObjectMapper().findAndRegisterModules();
        Codec text = Codec.jackson(numbers.copy().disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS));

        assertThat(writtenAndRead(text, BERLIN, ZonedDateTime.class)).hasToString(BERLIN.toString());
        assertThat(writtenAndRead(text, BERLIN.toOffsetDateTime(), OffsetDateTime.class))
                .hasToString("2027-01-10T09:00+01:00");
        assertThatIllegalArgumentException().isThrownBy(() -> Values.encode(Codec.jackson(numbers), BERLIN));
        assertThatIllegalArgumentException().isThrownBy(() -> Values.encode(text, MODULUS));
    }

    @Test
    void timesThatWereStoredAsNumbersAreReadAsBefore() {
        byte[] stored = "1799568000.000000000".getBytes(UTF_8);

        assertThat(new TypedCodec<>(Codec.json(), ZonedDateTime.class).read(stored))
                .hasToString("2027-01-10T08:00Z");
        assertThat(new TypedCodec<>(Codec.json(), OffsetDateTime.class).read(stored))
                .hasToString("2027-01-10T08:00Z");
        assertThat(Values.encode(Codec.json(), BERLIN.toInstant())).isEqualTo(stored);
    }
}
