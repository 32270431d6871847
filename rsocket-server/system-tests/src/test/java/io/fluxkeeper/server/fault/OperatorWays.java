package io.fluxkeeper.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the manual's procedures for changing a running service, using {@link ManualCommands}. No acknowledged write may
 * be lost, and every peer that should serve must do so. Run by {@code .ci/long operators}.
 */
class OperatorWays {
    /** Writes that each client must complete between two steps. */
    private static final int WRITES = 50;

    private static final int KILLS = 10;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void growsFromOnePeerToThreeWhileServing(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            machines.type(ManualCommands.START_ONE);
            machines.awaitServing(1);
            AcknowledgedWrites owed = new AcknowledgedWrites(machines);
            owed.mustWrite("one", 20, 1);

            machines.type(ManualCommands.START_THREE);

            machines.awaitServing(1);
            owed.mustWrite("three", 20, 1);
            machines.awaitServing(1, 2, 3);
            owed.check();
            machines.stop(1);
            owed.mustWrite("others", 20, 2, 3); // shows that both are voters
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void growsFromThreePeersToFiveAndShrinksBackUnderWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 5)) {
            machines.type(ManualCommands.START_THREE);
            machines.awaitServing(1, 2, 3);
            Writers writers = Writers.started(machines.addresses(1, 2, 3));
            AcknowledgedWrites owed = new AcknowledgedWrites(machines);
            owed.mustWrite("three", 20, 1, 2, 3);

            List<String> toFive = machines.expand(ManualCommands.THREE_TO_FIVE);
            toFive.subList(0, 2).forEach(machines::typeLine);
            for (String restart : toFive.subList(2, 5)) {
                machines.typeLine(restart).awaitServing();
                writers.awaitProgress(WRITES);
            }
            machines.awaitServing(4, 5);
            owed.mustWrite("five", 20, 4, 5);
            machines.stop(1, 2);
            writers.awaitProgress(WRITES); // three of five are a quorum, so the new peers vote
            toFive.subList(2, 4).forEach(machines::typeLine);
            machines.awaitServing(1, 2);

            for (String restart : machines.expand(ManualCommands.START_THREE)) {
                machines.typeLine(restart); // serves at once unless a departing peer is the leader
                writers.awaitProgress(WRITES);
            }
            machines.awaitServing(1, 2, 3);
            machines.stop(4, 5);
            writers.awaitProgress(WRITES);
            machines.stop(3);
            writers.awaitProgress(WRITES); // two of three are enough
            machines.typeLine(machines.expand(ManualCommands.START_THREE).get(2))
                    .awaitServing();
            writers.stopAndCheck(machines.peers(1, 2, 3));
            writers.close();
            owed.check();
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void shrinksFromThreePeersToOne(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = three(machines);
            machines.stop(3, 2, 1);

            machines.type(ManualCommands.BACK_TO_ONE);

            machines.awaitServing(1);
            owed.mustWrite("one", 20, 1);
            machines.type(ManualCommands.START_ONE);
            machines.awaitServing(1);
            owed.check();
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void anEmptiedDiskIsReplaced(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = three(machines);
            for (int id : List.of(1, 2, 3)) {
                machines.stop(id);
                machines.get(id).run(ManualCommands.EMPTY);
                machines.typeLine(machines.expand(ManualCommands.START_THREE).get(id - 1))
                        .awaitServing();
                machines.awaitVote(id);
                owed.mustWrite("replaced", 20, id);
            }
            owed.check();
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void fileCopiesOfAllPeersAreRestored(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = three(machines);
            machines.stop(1, 2, 3);
            machines.all().forEach(machine -> machine.run(ManualCommands.BACK_UP));
            machines.type(ManualCommands.START_THREE);
            machines.awaitServing(1, 2, 3);
            owed.mustWrite("later", 20, 1, 2, 3);
            owed.forget("later"); // these writes are in no copy

            machines.stop(1, 2, 3);
            for (Machine machine : machines.all()) {
                machine.run(ManualCommands.EMPTY);
                machine.run(ManualCommands.RESTORE);
            }
            machines.type(ManualCommands.START_THREE);

            machines.awaitServing(1, 2, 3);
            owed.mustWrite("restored", 20, 1, 2, 3);
            owed.check();
        }
    }

    /** Like a scheduler restarting failing pods: some peers are killed before they finish starting. */
    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void peersAreKilledAndStartedAgainAtOnce(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = three(machines);
            Writers writers = Writers.started(machines.addresses(1, 2, 3));
            List<String> starts = machines.expand(ManualCommands.START_THREE);
            for (int kill = 0; kill < KILLS; kill++) {
                Machine machine = machines.get(1 + kill / 2 % 3);
                if (kill % 2 == 0) {
                    machines.awaitServing(1, 2, 3);
                }
                machine.kill();
                machine.run(starts.get(machine.number - 1));
            }
            machines.all().forEach(Machine::kill);
            machines.type(ManualCommands.START_THREE);
            machines.awaitServing(1, 2, 3);
            writers.awaitProgress(WRITES);
            writers.stopAndCheck(machines.peers(1, 2, 3));
            writers.close();
            owed.check();
        }
    }

    /** Peers are replaced one at a time, so the ensemble runs mixed versions for a while. */
    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void upgradesFromAReleasedVersionUnderWrites(String consensus) {
        assertThat(RollingUpgrade.RELEASED).as("the released server's jar").isRegularFile();
        try (Machines machines = new Machines(directory, consensus, 3)) {
            machines.all().forEach(machine -> machine.runs(RollingUpgrade.RELEASED_PROGRAM));
            AcknowledgedWrites owed = three(machines);
            Writers writers = Writers.started(machines.addresses(1, 2, 3));
            for (String restart : machines.expand(ManualCommands.START_THREE)) {
                writers.awaitProgress(WRITES);
                Machine machine = machines.at(restart);
                machine.runs(ServerProcess.PROGRAM);
                machine.restart(restart);
                machine.awaitServing();
                owed.mustWrite("beside", 20, machine.number);
            }
            writers.awaitProgress(WRITES);
            writers.stopAndCheck(machines.peers(1, 2, 3));
            writers.close();
            owed.check();
        }
    }

    static AcknowledgedWrites three(Machines machines) {
        machines.type(ManualCommands.START_THREE);
        machines.awaitServing(1, 2, 3);
        AcknowledgedWrites owed = new AcknowledgedWrites(machines);
        owed.mustWrite("three", 20, 1, 2, 3);
        return owed;
    }
}
