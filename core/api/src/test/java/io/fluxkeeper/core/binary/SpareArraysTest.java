package io.fluxkeeper.core.binary;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpareArraysTest {
    private final SpareArrays spare = new SpareArrays();

    @Test
    void whatIsGivenBackIsUsedAgainForWhatIsAboutAsLong() {
        byte[] first = spare.take(800);
        assertThat(first).hasSizeBetween(800, 1_200);
        assertThat(spare.take(800)).isNotSameAs(first);
        spare.giveBack(first);
        assertThat(spare.take(first.length)).isSameAs(first);
        spare.giveBack(first);
        assertThat(spare.take(first.length + 1)).isNotSameAs(first).hasSizeGreaterThan(first.length);
    }

    /** Spare capacity would double the memory that G1 allocates for such an array. */
    @Test
    void oneWithARegionOfItsOwnHasNoRoom() {
        assertThat(spare.take(1_000_000)).hasSize(1_000_000);
    }

    /** Otherwise a few bytes could retain a megabyte. */
    @Test
    void aMuchLongerOneIsNot() {
        byte[] large = new byte[10_000];
        spare.giveBack(large);
        assertThat(spare.take(6_600)).hasSizeLessThan(10_000);
        spare.giveBack(large);
        assertThat(spare.take(6_700)).isSameAs(large);
    }
}
