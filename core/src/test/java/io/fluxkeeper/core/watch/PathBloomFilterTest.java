package io.fluxkeeper.core.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.WatchScope;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A Bloom filter of paths lets cursors skip blocks: it must have no false negatives and few false positives. */
class PathBloomFilterTest {
    private static final int WATCHES = 300;

    /** Without the filter, {@code catchUp} would scan this many changes for each watch. */
    private static final int CHANGES = 2_000;

    @Test
    void filterHasNoFalseNegatives() {
        for (long seed = 1; seed <= 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            WatchFixture scene = new WatchFixture();
            List<String> changed = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                changed.add(randomPath(random));
                scene.happens(changed.get(i));
            }
            ChangeBlock block = scene.log.blockAfter(ChangePosition.after(Zxid.ZERO));
            PathBloomFilter filter = new PathBloomFilter();
            filter.read(block.bytes(), block.length());
            for (int i = 0; i < 30; i++) {
                for (WatchScope scope : WatchScope.values()) {
                    WatchFilter interest = WatchFilter.of(WatchFixture.watchOf(randomPath(random), scope));
                    boolean there = changed.stream()
                            .map(path -> path.getBytes(StandardCharsets.UTF_8))
                            .anyMatch(path -> interest.covers(path, 0, path.length));
                    assertThat(filter.mayMatch(interest) || !there)
                            .as("seed %s: %s of %s among %s", seed, scope, interest.path(), changed)
                            .isTrue();
                }
            }
        }
    }

    private static String randomPath(SplittableRandom random) {
        StringBuilder path = new StringBuilder();
        for (int level = random.nextInt(4); level > 0; level--) {
            path.append('/').append((char) ('ä' + random.nextInt(3)));
        }
        return path.length() == 0 ? "/" : path.toString();
    }

    /**
     * Measures the cost of 300 single-znode watches that resume 2,000 changes behind, where each change matches one
     * watch.
     */
    @Test
    void thousandsOfCursorsDoNotGoThroughTheSameChangesOneByOne() {
        WatchFixture scene = new WatchFixture(WatchFixture.bounds(10_000, 20, 0), 100_000, 1 << 24);
        for (int i = 0; i < CHANGES; i++) {
            scene.happens("/a/" + i);
        }
        long turns = 0;
        for (int i = 0; i < WATCHES; i++) {
            scene.watch(i, "/a/" + i, WatchScope.ZNODE, ChangePosition.after(Zxid.of(1, 1)));
            scene.watches.demand(i, 10);
        }
        while (scene.watches.hasMoreToDo()) {
            scene.watches.catchUp(100);
            turns++;
        }
        for (int i = 2; i < WATCHES; i++) {
            assertThat(scene.paths(i)).containsExactly("/a/" + i);
        }
        assertThat(100 * turns).isLessThan((long) WATCHES * CHANGES / 4);
    }
}
