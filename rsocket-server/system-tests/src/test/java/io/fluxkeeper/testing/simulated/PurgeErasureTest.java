package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.journal.FaultyFiles;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Purged values leave the journal and the blob files of every peer. {@code PurgedSecretTest} searches real state files. */
@Tag("slow")
class PurgeErasureTest {
    private static final Simulation THREE = Simulation.peers(3).seeds(Integer.getInteger("simulated.seeds", 2));
    private static final String SECRET = "hunter2-";
    private static final String LARGE = "kept".repeat(2_000);

    private static void leak(SimulatedEnsemble ensemble) {
        for (String value : List.of(SECRET, SECRET.repeat(100), "replaced")) {
            ensemble.await(ensemble.client().at("/leak").put(value));
        }
        assertThat(filesWith(ensemble, SECRET)).isNotEmpty();
    }

    private static void purge(SimulatedEnsemble ensemble) {
        ensemble.await(ensemble.client().admin().purge("/leak"));
    }

    private static List<String> filesWith(SimulatedEnsemble ensemble, String text) {
        List<String> found = new ArrayList<>();
        for (PeerId peer : ensemble.peers()) {
            FaultyFiles files = ensemble.hosts().disk(peer).files();
            files.list().stream()
                    .filter(name -> new String(files.bytes(name), StandardCharsets.ISO_8859_1).contains(text))
                    .forEach(name -> found.add(peer + "/" + name));
        }
        return found;
    }

    private static void assertErasedAfter(SimulatedEnsemble ensemble, Duration time) {
        ensemble.runFor(time);
        assertThat(filesWith(ensemble, SECRET)).isEmpty();
    }

    private static void assertSurvivesPowerLoss(SimulatedEnsemble ensemble) {
        ensemble.peers().forEach(ensemble::kill);
        ensemble.restartKilled();
        ensemble.runUntil(ensemble.hosts()::allServe);
        assertThat(ensemble.await(ensemble.client().raw().get("/kept")).text()).isEqualTo(LARGE);
        assertThat(ensemble.await(ensemble.client().raw().get("/leak")).text()).isEqualTo("replaced");
        assertThat(filesWith(ensemble, SECRET)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void anIdleEnsembleErasesAndRepeatedPurgesShareOneErasure(Algorithm algorithm) {
        THREE.consensus(algorithm).run(ensemble -> {
            ensemble.await(ensemble.client().at("/kept").put(LARGE));
            leak(ensemble);
            purge(ensemble);
            assertErasedAfter(ensemble, ofSeconds(40));
            List<String> compacted = filesWith(ensemble, LARGE);

            for (int i = 0; i < 4; i++) {
                leak(ensemble);
                purge(ensemble);
                ensemble.runFor(ofMinutes(1));
                assertThat(filesWith(ensemble, SECRET)).as("during the pause").isNotEmpty();
            }

            assertErasedAfter(ensemble, ofSeconds(90));
            assertThat(filesWith(ensemble, LARGE))
                    .as("files without garbage are not copied")
                    .isEqualTo(compacted);
            assertSurvivesPowerLoss(ensemble);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aPeerThatWasDownErasesWhenItReturns(Algorithm algorithm) {
        THREE.consensus(algorithm).run(ensemble -> {
            ensemble.await(ensemble.client().at("/kept").put(LARGE));
            leak(ensemble);
            ensemble.killLeader();
            purge(ensemble);
            // The undo log forgets the purged path, as it would after a week.
            ensemble.await(ensemble.client().admin().changeSettings(Map.of("undoMillis", 0L)));
            ensemble.runFor(ofSeconds(ensemble.seed() % 2 == 0 ? 1 : 60));
            ensemble.restartKilled();

            assertErasedAfter(ensemble, ofMinutes(1));
            assertSurvivesPowerLoss(ensemble);
        });
    }

    @ParameterizedTest
    @EnumSource
    void powerLossesDuringTheErasureLoseNoWrite(Algorithm algorithm) {
        THREE.consensus(algorithm).run(ensemble -> {
            ensemble.await(ensemble.client().at("/kept").put(LARGE));
            leak(ensemble);
            purge(ensemble);
            int written = 0;
            for (int round = 0; round < 4; round++) {
                for (int left = ensemble.random().nextInt(90); left > 0; left--) {
                    ensemble.await(ensemble.client().at("/busy/" + written++).put(LARGE));
                    ensemble.runFor(ofMillis(ensemble.random().nextInt(600)));
                }
                ensemble.peers().forEach(ensemble::kill);
                ensemble.restartKilled();
                ensemble.runUntil(ensemble.hosts()::allServe);
            }

            assertErasedAfter(ensemble, ofMinutes(1));
            assertSurvivesPowerLoss(ensemble);
            for (int i = 0; i < written; i++) {
                assertThat(ensemble.await(ensemble.client().raw().get("/busy/" + i))
                                .text())
                        .isEqualTo(LARGE);
            }
        });
    }
}
