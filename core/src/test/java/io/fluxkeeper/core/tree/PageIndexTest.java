package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the index with a sorted map while it grows to many blocks, and shrinks again. The test's name has the seed. */
class PageIndexTest {
    private static final byte[] ALPHABET = {0, 1, 'a', (byte) 0xff};

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void findsThePageThatASortedMapFinds(int seed) {
        Random random = new Random(seed);
        Page first = new Page(new byte[0]);
        PageIndex index = new PageIndex(first);
        TreeMap<byte[], Page> model = new TreeMap<>(Arrays::compareUnsigned);
        model.put(first.low, first);
        for (int size : new int[] {12 * PageIndex.BLOCK_PAGES_MAX, 1, 4 * PageIndex.BLOCK_PAGES_MAX}) {
            while (model.size() != size) {
                byte[] key = keyOf(random);
                Page floor = model.floorEntry(key).getValue();
                assertThat(index.floor(key)).isSameAs(floor);
                assertThat(index.floor(floor.low)).isSameAs(floor);
                if (model.size() > size && floor.low.length > 0) {
                    index.remove(model.remove(floor.low));
                } else if (model.size() < size && !model.containsKey(key)) {
                    model.put(key, new Page(key));
                    index.add(model.get(key));
                }
            }
        }
    }

    @Test
    void appendedPagesMayShareLessThanTheirBlockDid() {
        PageIndex index = new PageIndex(new Page(new byte[0]));
        List<Page> pages = IntStream.range(0, 3_000)
                .mapToObj(i -> new Page("/job-%05d".formatted(i).getBytes(StandardCharsets.UTF_8)))
                .toList();
        index.add(pages.get(0));
        for (int i = 1; i < pages.size(); i++) {
            index.add(pages.get(i));
            assertThat(index.floor(pages.get(i - 1).low)).isSameAs(pages.get(i - 1));
        }
    }

    /** Long runs of one byte make keys that differ only beyond the eight bytes that a block compares first. */
    private static byte[] keyOf(Random random) {
        byte[] key = new byte[random.nextInt(30)];
        for (int i = 0; i < key.length; i++) {
            key[i] = i > 0 && random.nextInt(5) > 0 ? key[i - 1] : ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return key;
    }
}
