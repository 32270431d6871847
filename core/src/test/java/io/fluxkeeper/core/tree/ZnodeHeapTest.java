package io.fluxkeeper.core.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ZnodeHeapTest {
    /** A path may take 2,048 bytes for free: two per character if it is ASCII, otherwise four. */
    @ParameterizedTest
    @CsvSource({"a, 513, 0", "a, 1024, 0", "a, 1025, 2", "\u20ac, 512, 0", "\u20ac, 513, 4"})
    void onlyALongPathAddsToTheEstimate(String character, int length, long added) {
        String path = "/" + character.repeat(length - 1);

        assertThat(ZnodeHeap.bytesWithoutData(path, null, false, false)).isEqualTo(ZnodeHeap.RECORD_BYTES + added);
    }
}
