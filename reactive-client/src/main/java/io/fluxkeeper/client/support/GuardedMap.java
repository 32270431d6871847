package io.fluxkeeper.client.support;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** A read-only view of a sorted map that runs a check before each access, also through the views derived from it. */
@SuppressWarnings("JdkObsolete") // the cache's API returns a SortedMap
public final class GuardedMap<K, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    private final SortedMap<K, V> map;
    private final Runnable check;

    public GuardedMap(SortedMap<K, V> map, Runnable check) {
        this.map = Collections.unmodifiableSortedMap(map);
        this.check = check;
    }

    private SortedMap<K, V> checked() {
        check.run();
        return map;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new View<>(map.entrySet());
    }

    @Override
    public Set<K> keySet() {
        return new View<>(map.keySet());
    }

    @Override
    public Collection<V> values() {
        return Collections.unmodifiableCollection(new View<>(map.values()));
    }

    @Override
    public @Nullable V get(Object key) {
        return checked().get(key);
    }

    @Override
    public boolean containsKey(Object key) {
        return checked().containsKey(key);
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return map.comparator();
    }

    @Override
    public K firstKey() {
        return checked().firstKey();
    }

    @Override
    public K lastKey() {
        return checked().lastKey();
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return new GuardedMap<>(map.subMap(from, to), check);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return new GuardedMap<>(map.headMap(to), check);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return new GuardedMap<>(map.tailMap(from), check);
    }

    private final class View<E> extends AbstractSet<E> {
        private final Collection<E> elements;

        View(Collection<E> elements) {
            this.elements = elements;
        }

        private Collection<E> checked() {
            check.run();
            return elements;
        }

        @Override
        public Iterator<E> iterator() {
            return checked().iterator();
        }

        /** The inherited spliterator has a fixed size, and would fail a stream while the map changes. */
        @Override
        public Spliterator<E> spliterator() {
            return checked().spliterator();
        }

        @Override
        public boolean contains(Object element) {
            return checked().contains(element);
        }

        @Override
        public int size() {
            return checked().size();
        }
    }
}
