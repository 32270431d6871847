package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.protocol.ChangePosition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A position survives as text, as in the id of a server-sent event. */
class PositionTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"4:17", "4:17+0", "4:17@0000000a", "4:17+2@9f3c01ab"})
    void printsWhatItParsed(String text) {
        assertThat(ChangePosition.of(text)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "4:", "-1", "4:17+", "4:17+9999999999", "4:17@9f", "9999999999999999999", "99999999:1"})
    void rejectsOtherText(String text) {
        assertThatThrownBy(() -> ChangePosition.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("must");
    }

    @Test
    void aWatchResumesWithinATransaction() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            WatchSpec all = WatchSpec.subtree("/").after(client.lastSeen());
            ensemble.await(client.multi().set("/", "1").set("/", "2").run());
            String id = ensemble.await(client.watch(all).next()).position().toString();

            assertThat(ensemble.await(client.watch(
                                            all.from(ChangePosition.parse(id)).includingData())
                                    .cast(TreeEvent.Changed.class)
                                    .next())
                            .text())
                    .isEqualTo("2");
        });
    }
}
