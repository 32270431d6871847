package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreePortsTest {
    private static final int PORTS_PER_ENSEMBLE = 6;

    /** A client that outlives its ensemble keeps dialling its peers, and must not reach those of the next test. */
    @Test
    void releasedPortsAreNotAllocatedAgainWhileOthersAreUnused() throws IOException {
        List<Integer> allocated = new ArrayList<>();
        for (int ensemble = 0; ensemble < 200; ensemble++) {
            List<Integer> ports = FreePorts.allocate(PORTS_PER_ENSEMBLE);
            allocated.addAll(ports);
            FreePorts.release(ports);
        }

        assertThat(allocated).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"17125, 17126, 19249", "-1, 15000, 31999"})
    void everyPortHasItsTurnWithOrWithoutABlock(int block, int first, int last) {
        int[] turns = IntStream.rangeClosed(0, last - first)
                .map(turn -> FreePorts.port(block, turn))
                .sorted()
                .toArray();

        assertThat(turns).isEqualTo(IntStream.rangeClosed(first, last).toArray());
    }

    @Test
    void aPortIsReusedOnlyOnceItIsReleased() throws IOException {
        List<Integer> held = FreePorts.allocate(PORTS_PER_ENSEMBLE);
        try {
            for (int ensemble = 0; ensemble < 1_000; ensemble++) { // more ports than a block has
                List<Integer> ports = FreePorts.allocate(PORTS_PER_ENSEMBLE);
                FreePorts.release(ports);
                assertThat(ports).hasSize(PORTS_PER_ENSEMBLE).doesNotContainAnyElementsOf(held);
            }
        } finally {
            FreePorts.release(held);
        }
    }
}
