package io.fluxkeeper.core.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two peers of each recorded ensemble raise it, while they are killed and lose power around the raise. Then the third one joins. All must
 * have the tree that the release showed, and one digest. {@code -Draise.seeds=N} tries more schedules.
 */
@Tag("slow")
class ReleasedRaiseTest {
    private static final int KILLS = 3;

    /** About as many steps as pass from an election until both peers have stored the raise. */
    private static final int STEPS_AFTER_ELECTION_MAX = 80;

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.core.released.ReleasedData#all")
    void aRecordedEnsembleOpensWholeDespiteKillsAndAnAbsentPeer(ReleasedData released, @TempDir Path directory) {
        long first = Long.getLong("raise.seed", 1);
        for (long seed = first; seed < first + Long.getLong("raise.seeds", 1); seed++) {
            try {
                SplittableRandom random =
                        new SplittableRandom(31 * seed + released.toString().hashCode());
                raise(released, new RecordedPeers(released, directory.resolve("" + seed), random), random);
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError("-Draise.seed=" + seed + " repeats this for " + released, e);
            }
        }
    }

    private static void raise(ReleasedData released, RecordedPeers peers, SplittableRandom random) throws IOException {
        List<PeerId> present = new ArrayList<>(peers.ids());
        PeerId absent = present.remove(random.nextInt(present.size()));
        for (PeerId id : present) {
            peers.start(id);
        }
        for (int kill = 0; kill < KILLS; kill++) {
            peers.runUntil(
                    "an election",
                    () -> peers.running().stream()
                            .anyMatch(peer -> peer.replica.view().status().role() == Role.LEADING));
            for (int step = random.nextInt(STEPS_AFTER_ELECTION_MAX); step > 0; step--) {
                peers.step();
            }
            List<PeerId> victims = random.nextBoolean() ? present : List.of(present.get(random.nextInt(2)));
            victims.forEach(peers::kill);
            for (PeerId id : victims) {
                peers.start(id);
            }
        }
        peers.runUntil("two peers serve", () -> haveConverged(peers));
        peers.start(absent);
        peers.runUntil("all peers serve", () -> haveConverged(peers));

        long digest = peers.running().getFirst().replica.view().digest();
        for (RecordedPeers.Peer peer : peers.running()) {
            assertThat(peer.recovered.state().semanticsVersion()).isEqualTo(9);
            assertThat(peer.recovered.state().enforcesAcls()).isTrue();
            assertThat(peer.replica.view().digest()).isEqualTo(digest);
            assertThat(StateText.of(peer.recovered))
                    .filteredOn(line -> line.startsWith("znode "))
                    .isEqualTo(released.ensemble().stream()
                            .filter(line -> line.startsWith("znode "))
                            .toList());
            assertThat(peers.disk(peer.id).list())
                    .as("files that a job for cleaning up logs would delete")
                    .noneMatch(name -> name.endsWith(".log"));
        }
    }

    private static boolean haveConverged(RecordedPeers peers) {
        List<RecordedPeers.Peer> running = peers.running();
        return running.stream()
                .allMatch(peer -> peer.serves()
                        && running.stream()
                                .allMatch(other -> other.replica
                                        .view()
                                        .lastLogged()
                                        .equals(peer.replica.view().applied())));
    }
}
