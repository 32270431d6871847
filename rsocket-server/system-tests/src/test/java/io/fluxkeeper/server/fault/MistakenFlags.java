package io.fluxkeeper.server.fault;

import static io.fluxkeeper.server.fault.Machines.line;
import static io.fluxkeeper.server.fault.Machines.server;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Operator mistakes: a missing flag, a leftover flag, or the wrong {@code --ensemble}. {@link AcknowledgedWrites} defines the
 * guarantees that must still hold. Run by {@code .ci/long operators}.
 */
class MistakenFlags {
    private static final String THREE = line(1, 2, 3);
    private static final String FIVE = line(1, 2, 3, 4, 5);
    private static final String ACCEPT_LOSS = "--accept-loss";
    private static final String FOUND = "--found 1,2";

    /** Longer than peers wait for missing peers before continuing without them. */
    private static final Duration LATE = Duration.ofSeconds(45);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void startingOneOfThreeWithoutTheEnsembleFlagLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = running(machines, THREE, 1, 2, 3);
            Machine follower = machines.get(machines.leader().number == 1 ? 2 : 1);
            Machine other = machines.get(3 - follower.number);
            follower.stop();
            owed.mustWrite("others", 20, other.number, 3);

            follower.run("fluxkeeper server --id " + follower.number + " --client 10.0.0." + follower.number + ":7401"
                    + " --data " + Machines.DATA);
            if (follower.servesInTime()) {
                owed.write("alone", 1, follower.number);
            }
            follower.restart(server(follower.number, THREE));

            owed.check();
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void oneOfThreeRunningStandaloneAndRejoiningLastLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = running(machines, THREE, 1, 2, 3);
            machines.stop(1, 2, 3);

            machines.get(1).run(server(1, line(1)));
            if (machines.get(1).servesInTime()) {
                owed.write("alone", 100, 1);
            }
            machines.stop(1);
            machines.start(THREE, List.of(2, 3));
            machines.get(2).servesInTime();
            machines.start(THREE, List.of(1));

            owed.check();
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void configuringTwoOfFiveAsAThreePeerEnsembleLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 5)) {
            AcknowledgedWrites owed = running(machines, FIVE, 1, 2, 3, 4, 5);
            machines.leadBy(FIVE, 4, 5);

            for (int id : List.of(1, 2)) {
                machines.get(id).restart(server(id, THREE));
            }
            if (machines.get(1).servesInTime()) {
                owed.write("three", 20, 1, 2);
            }
            owed.write("five", 20, 4, 5);

            owed.check();
        }
    }

    /**
     * Every unit file still has the flag, and the other peers' disks were replaced or rolled back. All peers start, and
     * are then restarted once.
     */
    @ParameterizedTest(name = "{0}, disks emptied: {1}, the data return late: {2}")
    @MethodSource("flagsLeftBehind")
    void acceptLossLeftOnAllPeersKeepsWritesRecoverableIfTheNewestPeerReturnsLast(
            String consensus, boolean emptied, boolean late) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = running(machines, THREE, 1, 2, 3);
            machines.stop(1, 2, 3);
            List.of(2, 3).forEach(id -> machines.get(id).copyData(copy(id)));
            machines.start(THREE, List.of(1, 2, 3));
            machines.awaitServing(1, 2, 3);
            owed.mustWrite("later", 20, 1, 2, 3);
            machines.stop(1, 2, 3);
            for (int id : List.of(2, 3)) {
                if (emptied) {
                    machines.get(id).emptyData();
                } else {
                    machines.get(id).setBackTo(copy(id));
                }
            }

            machines.start(THREE, List.of(1, 2, 3), ACCEPT_LOSS);
            if (machines.get(1).servesInTime()) {
                owed.write("together", 20, 1, 2, 3);
            }
            machines.stop(1, 2, 3);
            machines.start(THREE, List.of(2, 3), ACCEPT_LOSS);
            if (late ? machines.get(2).servesWithin(LATE) : machines.get(2).servesInTime()) {
                owed.write("new", 20, 2, 3);
            }
            machines.start(THREE, List.of(1), ACCEPT_LOSS);

            (late ? owed.orKept() : owed).check();
        }
    }

    private static List<Object[]> flagsLeftBehind() {
        return Machines.algorithms()
                .flatMap(consensus -> List.of(
                        new Object[] {consensus, true, false},
                        new Object[] {consensus, false, false},
                        new Object[] {consensus, true, true})
                        .stream())
                .toList();
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void twoPeersBootstrappingAgainAfterDiskLossLoseNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            machines.start(THREE, List.of(1, 2, 3), FOUND);
            machines.awaitServing(1, 2, 3);
            AcknowledgedWrites owed = new AcknowledgedWrites(machines);
            owed.mustWrite("before", 20, 1, 2, 3);
            machines.stop(1, 2, 3);
            machines.get(1).emptyData();
            machines.get(2).emptyData();

            machines.start(THREE, List.of(1, 2), FOUND);
            if (machines.get(1).servesInTime()) {
                owed.write("new", 20, 1, 2);
            }
            machines.start(THREE, List.of(3), FOUND);

            owed.check();
        }
    }

    /** The configuration of two new peers lists a third address that belongs to a peer of another ensemble. */
    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void newEnsembleListingAPeerOfAnOldEnsembleLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 5)) {
            AcknowledgedWrites owed = running(machines, THREE, 1, 2, 3);
            String copied = line(1, 4, 5);

            machines.get(4).run(server(2, copied));
            machines.get(5).run(server(3, copied));
            if (machines.get(4).advises(ACCEPT_LOSS)) {
                machines.get(4).restart(server(2, copied, ACCEPT_LOSS));
            }
            if (machines.get(4).servesInTime()) {
                owed.write("new", 20, 4, 5);
            }
            owed.write("old", 20, 2, 3);

            owed.check();
        }
    }

    /** One peer lags, one has an empty disk, and the third, which has all the data, is temporarily down. */
    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void acceptLossOnThePeerWithoutDataKeepsWritesRecoverable(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = running(machines, THREE, 1, 2, 3);
            machines.stop(1);
            owed.mustWrite("later", 20, 2, 3);
            machines.stop(2, 3);
            machines.get(3).emptyData();

            machines.start(THREE, List.of(1, 3));
            if (!machines.get(3).servesInTime()) {
                machines.get(3).restart(server(3, THREE, ACCEPT_LOSS));
            }
            if (machines.get(1).servesInTime()) {
                owed.write("new", 20, 1, 3);
            }
            machines.start(THREE, List.of(2));

            owed.orKept().check();
        }
    }

    /** One peer grows to three. A peer is killed while it receives the snapshot, and restarts with the same flags. */
    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void restartWithAcceptLossDuringSnapshotTransferKeepsWritesRecoverable(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            FaultyProxy slow = machines.cable(2, 1);
            AcknowledgedWrites owed = running(machines, line(1), 1);
            machines.writeMegabytes(8, 1);
            machines.stop(1);

            slow.delay(20);
            machines.start(THREE, List.of(1));
            machines.start(THREE, List.of(2, 3), ACCEPT_LOSS);
            if (machines.get(2).advises(ACCEPT_LOSS)) {
                machines.get(2).restart(server(2, THREE, ACCEPT_LOSS));
            }
            Awaitility.await("machine 2 follows")
                    .until(() -> machines.get(2).said().contains("FOLLOWING peer 1"));
            machines.get(2).kill();
            assertThat(machines.get(2).said()).doesNotContain("synchronised with leader");
            machines.stop(1, 3);
            slow.heal();
            machines.start(THREE, List.of(2, 3), ACCEPT_LOSS);
            if (machines.get(2).servesInTime()) {
                owed.write("new", 20, 2, 3);
            }
            machines.start(THREE, List.of(1));

            owed.orKept().check();
        }
    }

    private Path copy(int id) {
        return directory.resolve("copy-" + id);
    }

    /** Starts an ensemble and makes some writes. */
    private static AcknowledgedWrites running(Machines machines, String line, Integer... peers) {
        return machines.inService(line, List.of(peers));
    }
}
