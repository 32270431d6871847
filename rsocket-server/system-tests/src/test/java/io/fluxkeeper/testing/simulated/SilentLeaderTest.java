package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The leader's process stands still while its connections stay open. Times are virtual, with the default timing. */
@Tag("slow")
class SilentLeaderTest {
    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 5));
    private static final Duration SETTLED = ofSeconds(6);

    @ParameterizedTest
    @EnumSource
    void writesResumeAfterAboutASecond(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            PeerId leader = ensemble.leader();
            FluxkeeperClient client = clientOfAFollower(ensemble);
            ensemble.runFor(SETTLED);
            ensemble.await(client.at("/a").put("before"));

            Instant silentSince = ensemble.clock().instant();
            ensemble.pause(leader, ofSeconds(30));
            ensemble.await(client.at("/a").put("after"));

            assertThat(Duration.between(silentSince, ensemble.clock().instant()))
                    .isLessThan(ofMillis(1_300));
        });
    }

    @ParameterizedTest
    @EnumSource
    void pausesThatGrowWithTheHeapCauseNoElection(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            FluxkeeperClient client = clientOfAFollower(ensemble);
            long epoch = epoch(ensemble, client);

            for (int millis = 400; millis <= 1_200; millis += 100) {
                pauseLeader(ensemble, ofMillis(millis));
            }

            assertThat(epoch(ensemble, client)).isEqualTo(epoch);
        });
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheFirstOfSeveralLongPausesCausesAnElection(Algorithm consensus) {
        THREE.consensus(consensus).run(ensemble -> {
            FluxkeeperClient client = clientOfAFollower(ensemble);
            pauseLeader(ensemble, ofMillis(1_200));
            long epoch = epoch(ensemble, client);

            for (int pause = 0; pause < 3; pause++) {
                pauseLeader(ensemble, ofMillis(1_200));
            }

            assertThat(epoch(ensemble, client)).isEqualTo(epoch);
        });
    }

    private static void pauseLeader(SimulatedEnsemble ensemble, Duration length) {
        ensemble.runFor(SETTLED);
        ensemble.pause(ensemble.leader(), length);
        ensemble.runFor(length.plus(SETTLED));
    }

    private static long epoch(SimulatedEnsemble ensemble, FluxkeeperClient client) {
        return ensemble.await(client.admin().status()).epoch();
    }

    private static FluxkeeperClient clientOfAFollower(SimulatedEnsemble ensemble) {
        String follower = ensemble.addresses().split(",", -1)[ensemble.leader().value() % 3];
        return ensemble.await(
                FluxkeeperClient.builder().singleSession().addresses(follower).connect());
    }
}
