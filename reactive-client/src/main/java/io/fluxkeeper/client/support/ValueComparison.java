package io.fluxkeeper.client.support;

import com.fasterxml.jackson.core.TreeNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares a value with the copy that was read back, part by part. The value's own {@code equals} cannot do that: it may be missing,
 * compares arrays by identity, resolves the host of a URL, and does not tell which part differs.
 */
@SuppressWarnings("ReferenceEquality") // a value's equals may be wrong for this purpose, or block
public final class ValueComparison {
    private final RoundTrip roundTrip;

    /** The objects that are equal to their copies, or are being compared. This ends the cycles of a graph. */
    private @Nullable IdentityHashMap<Object, Object> visited;

    private int urls;

    /** The value, if its copy was read without the type arguments that its reader will name. */
    private final @Nullable Object erasedRoot;

    ValueComparison(RoundTrip roundTrip, @Nullable Object erasedRoot) {
        this.roundTrip = roundTrip;
        this.erasedRoot = erasedRoot;
    }

    /** Whether a stream may skip a value. Its {@code equals} alone does not tell, because an entity's compares only the id. */
    public static boolean isUnchanged(@Nullable Object value, @Nullable Object previous) {
        try {
            return Objects.deepEquals(value, previous)
                    && new ValueComparison(new RoundTrip(JsonCodec.INSTANCE), null).compare(value, previous) == null;
        } catch (IOException | IllegalArgumentException failingGetter) {
            return false;
        }
    }

    /** Returns null if the two are equal. */
    @Nullable Difference compare(@Nullable Object value, @Nullable Object copy) throws IOException {
        if (value == copy) {
            return null;
        }
        if (value == null || copy == null) {
            return value == null ? Difference.notNull() : Difference.isNull();
        }
        return switch (value) {
            case String text when copy instanceof String -> unless(text.equals(copy));
            case Set<?> set when copy instanceof Set<?> other -> compareSets(set, other);
            case Collection<?> all
            when !(value instanceof Set) && copy instanceof Collection<?> other -> compareInOrder(all, other);
            case Map<?, ?> map when copy instanceof Map<?, ?> other -> compareMaps(map, other);
            case Object[] array
            when copy instanceof Object[] other -> compareInOrder(Arrays.asList(array), Arrays.asList(other));
            case Optional<?> optional
            when copy instanceof Optional<?> other -> compare(optional.orElse(null), other.orElse(null));
            case AtomicReference<?> reference
            when copy instanceof AtomicReference<?> other -> compare(reference.get(), other.get());
            case Map.Entry<?, ?> entry
            when copy instanceof Map.Entry<?, ?> other ->
                compareInOrder(
                        Arrays.asList(entry.getKey(), entry.getValue()),
                        Arrays.asList(other.getKey(), other.getValue()));
            case URL url
            when copy instanceof URL -> {
                urls++;
                yield unless(url.toString().equals(copy.toString()));
            }
            case InetSocketAddress address
            when copy instanceof InetSocketAddress other -> // resolved or not
                unless(address.getHostString().equals(other.getHostString()) && address.getPort() == other.getPort());
            case Pattern pattern
            when copy instanceof Pattern other ->
                unless(pattern.pattern().equals(other.pattern()) && pattern.flags() == other.flags());
            default ->
                isTree(value) && isTree(copy)
                        ? unless(roundTrip.haveSameJson(value, copy))
                        : compareObjects(value, copy);
        };
    }

    /** The classes of a JSON tree's numbers are not part of its content. Jackson 3 need not be on the class path. */
    private static boolean isTree(Object value) {
        return value instanceof TreeNode || value.getClass().getName().startsWith("tools.jackson.databind.node.");
    }

    private static @Nullable Difference unless(boolean equal) {
        return equal ? null : Difference.otherValue();
    }

    private @Nullable Difference compareObjects(Object value, Object copy) throws IOException {
        ClassLayout layout = ClassLayout.of(value.getClass(), roundTrip.codec().mixInFor(value.getClass()));
        boolean byEquals =
                layout.isOpaque() && (layout.hasEquals() || value.getClass().isArray());
        if (byEquals && Objects.deepEquals(value, copy)) {
            return null;
        }
        if (value.getClass() != copy.getClass()) {
            return Difference.otherClass(value, copy);
        }
        return layout.isOpaque()
                ? unless(!byEquals && roundTrip.haveSameJson(value, copy))
                : compareOnce(value, copy, layout);
    }

    private @Nullable Difference compareOnce(Object value, Object copy, ClassLayout layout) throws IOException {
        if (value instanceof Record) { // records alone cannot form a cycle that JSON restores
            return compareFields(value, copy, layout);
        }
        IdentityHashMap<Object, Object> pairs = visited == null ? new IdentityHashMap<>() : visited;
        visited = pairs;
        if (pairs.put(value, copy) == copy) {
            return null;
        }
        Difference difference = compareFields(value, copy, layout);
        if (difference != null) {
            pairs.remove(value);
        }
        return difference;
    }

    private @Nullable Difference compareFields(Object value, Object copy, ClassLayout layout) throws IOException {
        int urlsBefore = urls;
        boolean erased = value == erasedRoot;
        Difference lost = null;
        for (ClassLayout.Part part : layout.parts()) {
            Difference difference = erased && part.isGeneric()
                    ? roundTrip.checkUntypedPart(part.of(value))
                    : compare(part.of(value), part.of(copy));
            if (difference != null && part.isProperty()) {
                return difference.inField(part.name());
            }
            if (difference != null && lost == null) {
                lost = Difference.notStored().inField(part.name());
            }
        }
        // A field that is no JSON property may be a cache, which only the class's own equals can tell.
        return lost != null && layout.hasEquals() && urls == urlsBefore && value.equals(copy) ? null : lost;
    }

    private @Nullable Difference compareInOrder(Collection<?> elements, Collection<?> copies) throws IOException {
        if (elements.size() != copies.size()) {
            return Difference.otherValue();
        }
        Iterator<?> copy = copies.iterator();
        int index = 0;
        for (Object element : elements) {
            Difference difference = compare(element, copy.next());
            if (difference != null) {
                return difference.inElement(index);
            }
            index++;
        }
        return null;
    }

    private @Nullable Difference compareSets(Set<?> elements, Set<?> copies) throws IOException {
        if (elements.size() != copies.size()) {
            return Difference.otherValue();
        }
        Unpaired unpaired = new Unpaired(copies);
        int index = 0;
        for (Object element : elements) {
            Difference difference = unpaired.removeCopy(element, candidate -> compare(element, candidate));
            if (difference != null) {
                return difference.inElement(index);
            }
            index++;
        }
        return null;
    }

    private @Nullable Difference compareMaps(Map<?, ?> entries, Map<?, ?> copies) throws IOException {
        if (entries.size() != copies.size()) {
            return Difference.otherValue();
        }
        Unpaired unpaired = new Unpaired(copies.keySet());
        for (Map.Entry<?, ?> entry : entries.entrySet()) {
            Difference difference = unpaired.removeCopy(
                    entry.getKey(),
                    key -> compare(entry.getKey(), key) == null
                            ? compare(entry.getValue(), copies.get(key))
                            : Difference.unmatched());
            if (difference != null) {
                return difference.inElement(entry.getKey());
            }
        }
        return null;
    }

    private interface Match {
        @Nullable Difference test(@Nullable Object candidate) throws IOException;
    }

    /** The copies of a set's elements or a map's keys that have not found their original yet. */
    private final class Unpaired {
        private final Map<@Nullable Object, @Nullable Object> copies;

        /** Made for the first key that {@code equals} does not find. It may still list copies that have been paired. */
        private @Nullable Map<String, ArrayDeque<Object>> byJson;

        Unpaired(Set<?> keys) {
            copies = HashMap.newHashMap(keys.size());
            keys.forEach(key -> copies.put(key, key));
        }

        /** Removes the copy of a key, or returns a difference. Only a key whose JSON has changed needs a search. */
        @Nullable Difference removeCopy(@Nullable Object key, Match match) throws IOException {
            if (copies.containsKey(key)) {
                return match.test(copies.remove(key));
            }
            Object likely = key == null ? null : withSameJson(key);
            if (likely != null && copies.containsKey(likely) && match.test(likely) == null) {
                copies.remove(likely);
                return null;
            }
            Difference difference = Difference.otherValue();
            for (Iterator<?> candidates = copies.keySet().iterator(); candidates.hasNext(); ) {
                difference = match.test(candidates.next());
                if (difference == null) {
                    candidates.remove();
                    return null;
                }
            }
            return difference;
        }

        private @Nullable Object withSameJson(Object key) {
            if (byJson == null) {
                byJson = copies.keySet().stream()
                        .filter(Objects::nonNull)
                        .collect(Collectors.groupingBy(roundTrip::jsonOf, Collectors.toCollection(ArrayDeque::new)));
            }
            ArrayDeque<Object> same = byJson.get(roundTrip.jsonOf(key));
            return same == null ? null : same.poll();
        }
    }
}
