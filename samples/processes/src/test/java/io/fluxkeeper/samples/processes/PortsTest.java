package io.fluxkeeper.samples.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void aPortThatIsNotBoundYetIsNotGivenOutAgain() throws IOException {
        assertThat(Ports.free(300)).doesNotHaveDuplicates().doesNotContainAnyElementsOf(Ports.free(300));
    }
}
