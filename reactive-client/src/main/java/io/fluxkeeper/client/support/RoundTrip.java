package io.fluxkeeper.client.support;

import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serializes a value, and refuses it with an {@link IllegalArgumentException} unless it is read back equal. */
record RoundTrip(CheckedCodec codec) {
    /** Reads the copy of a value as the given type. */
    private interface Reader {
        @Nullable Object read(Type type) throws IOException;
    }

    /** For a value that will be read as this type. */
    byte[] typed(Object value, Type type) throws IOException {
        byte[] data = codec.serialize(value, type);
        if (!codec.isExactFor(type)) {
            refuseIf(readBack(value, readerOf(data), type, false), value);
        }
        return data;
    }

    /** For a value whose type only its reader will name. The reader is assumed to name the right classes and type arguments. */
    byte[] untyped(Object value) throws IOException {
        byte[] data = codec.serialize(value, value.getClass());
        if (!codec.isExactFor(value.getClass())) {
            Reader reader = readerOf(data);
            refuseIf(
                    isContainer(value) ? readBack(value, reader, Object.class, true) : readAsItsClass(value, reader),
                    value);
        }
        return data;
    }

    private Reader readerOf(byte[] data) {
        return type -> Arrays.equals(data, TypedCodec.NULL) ? null : codec.decode(data, type);
    }

    private static void refuseIf(@Nullable Difference difference, Object value) {
        if (difference != null) {
            throw difference.refusal(value);
        }
    }

    /** @param erased whether the type lacks type arguments that the value's real reader will name */
    private @Nullable Difference readBack(Object value, Reader reader, Type type, boolean erased) {
        try {
            Object copy = reader.read(type);
            return erased && isContainer(value)
                    ? checkUntypedPart(value)
                    : new ValueComparison(this, erased ? value : null).compare(value, copy);
        } catch (IOException | RuntimeException | StackOverflowError failure) {
            return Difference.unreadable(failure);
        }
    }

    private @Nullable Difference readAsItsClass(Object value, Reader reader) {
        Class<?> type = value.getClass();
        Difference difference = readBack(value, reader, type, type.getTypeParameters().length > 0);
        if (difference == null || difference.cause() == null) {
            return difference;
        }
        // A reader does not name the class that implements a Path, a ZoneId or an enum's constant.
        return supertypes(type).anyMatch(named -> readBack(value, reader, named, false) == null) ? null : difference;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(direct -> Stream.concat(Stream.of(direct), supertypes(direct)));
    }

    /** Whether the value's class leaves the type of its elements open. */
    private static boolean isContainer(Object value) {
        return value instanceof Collection
                || value instanceof Map
                || value instanceof Map.Entry
                || value.getClass() == Object[].class;
    }

    /** Checks a part whose declared type is unknown. Each element of a container may be read as a class of its own. */
    @Nullable Difference checkUntypedPart(@Nullable Object part) throws IOException {
        if (part == null || codec.isExactFor(part.getClass())) {
            return null;
        }
        return switch (part) {
            case Optional<?> optional -> checkUntypedPart(optional.orElse(null));
            case Collection<?> elements -> checkElements(elements);
            case Object[] array when isContainer(array) -> checkElements(Arrays.asList(array));
            case Map<?, ?> map -> checkEntries(map);
            case Map.Entry<?, ?> entry -> checkEntries(Collections.singletonMap(entry.getKey(), entry.getValue()));
            default -> checkAsElement(part);
        };
    }

    private @Nullable Difference checkElements(Collection<?> elements) throws IOException {
        int index = 0;
        for (Object element : elements) {
            Difference difference = checkUntypedPart(element);
            if (difference != null) {
                return difference.inElement(index);
            }
            index++;
        }
        return null;
    }

    private @Nullable Difference checkEntries(Map<?, ?> map) throws IOException {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            Difference difference =
                    isReadableKey(entry.getKey()) ? checkUntypedPart(entry.getValue()) : Difference.unmatched();
            if (difference != null) {
                return difference.inElement(entry.getKey());
            }
        }
        return null;
    }

    /** Writes the part into a list, because Jackson writes a type id for a value that stands alone, but not for an untyped element. */
    private @Nullable Difference checkAsElement(Object part) throws IOException {
        byte[] data = codec.serialize(new ArrayList<>(List.of(part)), List.class);
        return readAsItsClass(part, type -> ((List<?>) decode(data, List.class, type)).getFirst());
    }

    private boolean isReadableKey(@Nullable Object key) throws IOException {
        if (key == null || codec.isExactFor(key.getClass())) {
            return true;
        }
        byte[] data = codec.serialize(new HashMap<>(Map.of(key, true)), Map.class);
        Reader reader = type -> ((Map<?, ?>) decode(data, Map.class, type, Boolean.class))
                .keySet()
                .iterator()
                .next();
        return readAsItsClass(key, reader) == null;
    }

    private Object decode(byte[] data, Class<?> container, Type... arguments) throws IOException {
        return Objects.requireNonNull(codec.decode(data, new GenericType(container, List.of(arguments))));
    }

    /** Compares two objects that offer nothing else by their JSON. */
    boolean haveSameJson(Object one, Object other) {
        return jsonOf(one).equals(jsonOf(other));
    }

    /** Empty for an object without a JSON form, such as a lock, which holds no data. */
    String jsonOf(Object value) {
        try {
            return new String(codec.serialize(value, value.getClass()), StandardCharsets.ISO_8859_1);
        } catch (IOException | IllegalArgumentException noJsonForm) {
            return "";
        }
    }
}
