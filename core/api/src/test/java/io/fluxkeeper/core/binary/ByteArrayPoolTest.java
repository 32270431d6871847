package io.fluxkeeper.core.binary;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteArrayPoolTest {
    private final ByteArrayPool spare = new ByteArrayPool();

    @Test
    void releasedArrayIsReusedForASimilarLength() {
        byte[] first = spare.acquire(800);
        assertThat(first).hasSizeBetween(800, 1_200);
        assertThat(spare.acquire(800)).isNotSameAs(first);
        spare.release(first);
        assertThat(spare.acquire(first.length)).isSameAs(first);
        spare.release(first);
        assertThat(spare.acquire(first.length + 1)).isNotSameAs(first).hasSizeGreaterThan(first.length);
    }

    /** Spare capacity would double the memory that G1 allocates for such an array. */
    @Test
    void hugeArrayIsAllocatedWithoutSlack() {
        assertThat(spare.acquire(1_000_000)).hasSize(1_000_000);
    }

    /** Otherwise a few bytes could retain a megabyte. */
    @Test
    void muchLongerArrayIsNotReused() {
        byte[] large = new byte[10_000];
        spare.release(large);
        assertThat(spare.acquire(6_600)).hasSizeLessThan(10_000);
        spare.release(large);
        assertThat(spare.acquire(6_700)).isSameAs(large);
    }
}
