package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a large cache admits. Its budget is never the limit here. */
class EntryCacheTest {
    private final List<ZnodeEntry> evicted = new ArrayList<>();
    private final EntryCache cache = new EntryCache(() -> Long.MAX_VALUE, evicted::add);
    private int scattered;

    @BeforeEach
    void fill() {
        missScattered(EntryCache.ADMITTED_FREELY);
        assertThat(evicted).isEmpty();
    }

    private ZnodeEntry miss(String path) {
        ZnodeEntry entry = new ZnodeEntry(path, Znode.builtIn(0), 0, 0, 0);
        cache.add(entry, false);
        return entry;
    }

    private void missScattered(int count) {
        for (int i = 0; i < count; i++) {
            miss("/n" + scattered++);
        }
    }

    @Test
    void scatteredReadsDoNotGrowTheCache() {
        long bytes = cache.bytes();

        missScattered(10_000);

        assertThat(cache.bytes()).isEqualTo(bytes);
        assertThat(evicted).hasSize(10_000 - EntryCache.PASSING_MAX);
    }

    @Test
    void aZnodeStaysFromItsSecondMissOn() {
        miss("/hot");
        missScattered(EntryCache.PASSING_MAX);
        assertThat(cache.get("/hot")).isNull();

        ZnodeEntry again = miss("/hot");
        missScattered(10_000);

        assertThat(cache.get("/hot")).isSameAs(again);
    }

    @Test
    void aChangedZnodeStaysUntilItsRowIsFlushed() {
        ZnodeEntry changed = miss("/changed");
        changed.dirty = true;
        missScattered(10_000);
        assertThat(cache.get("/changed")).isSameAs(changed);

        changed.dirty = false;
        cache.flushed(changed);

        assertThat(evicted).last().isSameAs(changed);
    }
}
