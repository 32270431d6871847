package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.binary.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PagesTest {
    private final Pages pages = new Pages();
    private final TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);

    /** The map grows and shrinks twice, so that pages split and merge. A seed replays a failure. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void behavesLikeATreeMap(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        long empty = pages.keyHeapBytes();
        for (int step = 0; step < 12_000; step++) {
            byte[] key = key(random);
            boolean growing = step / 3_000 % 2 == 0;
            if (random.nextInt(10) < (growing ? 8 : 2)) {
                put(key, bytes(random, random.nextInt(50) == 0 ? 600 : random.nextInt(60)));
            } else {
                byte[] present = random.nextInt(8) == 0 ? null : model.ceilingKey(key);
                byte[] removed = present == null ? key : present;
                assertThat(pages.remove(removed)).isEqualTo(model.remove(removed) != null);
            }
            compareAround(key(random));
            if (step % 1_000 == 0) {
                compareAll();
            }
        }
        compareAll();
        model.keySet().forEach(pages::remove);
        assertThat(pages.size()).isZero();
        assertThat(pages.keyHeapBytes()).isEqualTo(empty);
    }

    @Test
    void keysInOrderFillTheirPages() {
        for (int i = 0; i < 10_000; i++) {
            put(ByteBuffer.allocate(4).putInt(i).array(), new byte[60]);
        }
        compareAll();
        assertThat(pageLengths().subList(0, pageLengths().size() - 1))
                .allMatch(length -> length > Pages.APPENDED_BYTES_MAX - 70);
    }

    @Test
    void descendingKeysAfterAFullPageDoNotGetAPageEach() {
        put(ByteBuffer.allocate(4).putInt(0).array(), new byte[Pages.PAGE_BYTES_MAX - 20]);
        for (int i = 10_000; i > 0; i--) {
            put(ByteBuffer.allocate(4).putInt(i).array(), new byte[60]);
        }
        compareAll();
        assertThat(pageLengths().size()).isLessThan(10_000 * 64 / (Pages.PAGE_BYTES_MAX / 4));
    }

    private List<Integer> pageLengths() {
        List<Integer> lengths = new ArrayList<>();
        for (Page page = pages.seek(new byte[0]).page; page != null; page = page.next) {
            lengths.add(page.length);
        }
        return lengths;
    }

    private void put(byte[] key, byte[] value) {
        boolean added = pages.put(key, new BinaryWriter().writeRaw(value, 0, value.length));
        assertThat(added).isEqualTo(model.put(key, value) == null);
    }

    private void compareAround(byte[] key) {
        PageCursor found = pages.find(key);
        assertThat(found == null ? null : valueOf(found)).isEqualTo(model.get(key));
        PageCursor next = pages.seek(key);
        assertThat(next.isOnRecord() ? next.copyOfKey() : null).isEqualTo(model.ceilingKey(key));
        assertThat(pages.lowerKey(key)).isEqualTo(model.lowerKey(key));
    }

    private void compareAll() {
        PageCursor cursor = pages.seek(new byte[0]);
        for (Map.Entry<byte[], byte[]> expected : model.entrySet()) {
            assertThat(cursor.copyOfKey()).isEqualTo(expected.getKey());
            assertThat(valueOf(cursor)).isEqualTo(expected.getValue());
            cursor.next();
        }
        assertThat(cursor.isOnRecord()).isFalse();
        assertThat(pages.size()).isEqualTo(model.size());
    }

    private static byte[] valueOf(PageCursor cursor) {
        return Arrays.copyOfRange(cursor.page.bytes, cursor.valueStart, cursor.end);
    }

    /** Few distinct bytes, so that keys share prefixes and are prefixes of each other. Some exceed a page. */
    private static byte[] key(SplittableRandom random) {
        byte[] key = new byte[random.nextInt(200) == 0 ? 3_000 : 1 + random.nextInt(9)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(3) * 100);
        }
        return key;
    }

    private static byte[] bytes(SplittableRandom random, int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
