package io.fluxkeeper.server.fault;

import static io.fluxkeeper.server.fault.Machines.line;
import static io.fluxkeeper.server.fault.Machines.server;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Operator mistakes: starting a peer on a cloned or rolled-back data directory. {@link AcknowledgedWrites} defines the
 * guarantees that must still hold. Run by {@code .ci/long operators}.
 */
class MistakenCopies {
    private static final String THREE = line(1, 2, 3);
    private static final List<Integer> ALL = List.of(1, 2, 3);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void testCloneStillPointingAtAProductionPeerLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 5)) {
            AcknowledgedWrites owed = machines.inService(THREE, ALL);
            machines.stop(1, 2, 3);
            machines.get(2).copyData(machines.get(4).data());
            machines.get(3).copyData(machines.get(5).data());
            machines.start(THREE, ALL);
            machines.awaitServing(1, 2, 3);

            String clone = line(1, 4, 5);
            machines.get(4).run(server(2, clone));
            machines.get(5).run(server(3, clone));
            if (machines.get(4).servesInTime()) {
                owed.write("clone", 20, 4, 5);
            }
            owed.write("service", 20, 2, 3);

            owed.check();
        }
    }

    /** After peer 3 has moved to machine 4, machine 3 is switched on again. Then a link fails. */
    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void restartingTheOldMachineOfAMovedPeerLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 4)) {
            List<FaultyProxy> cables = List.of(machines.cable(2, 1), machines.cable(3, 1), machines.cable(4, 2));
            AcknowledgedWrites owed = machines.inService(THREE, ALL);
            machines.stop(3);
            machines.get(3).copyData(machines.get(4).data());
            String moved = line(1, 2, 4);
            machines.get(4).run(server(3, moved));
            for (int id : List.of(1, 2)) {
                machines.get(id).restart(server(id, moved));
                machines.get(id).awaitServing();
            }
            owed.mustWrite("moved", 20, 1, 2, 4);

            machines.get(3).run(server(3, THREE));
            machines.get(3).servesInTime();
            cables.forEach(FaultyProxy::cut);
            if (machines.get(4).servesInTime()) {
                owed.write("new", 20, 1, 4);
            }
            if (machines.get(3).servesInTime()) {
                owed.write("old", 20, 2, 3);
            }

            owed.check();
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void diskRollbackWhileAnotherPeerLagsLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = machines.inService(THREE, ALL);
            Path yesterday = directory.resolve("yesterday");
            machines.stop(3);
            machines.get(3).copyData(yesterday);
            machines.start(THREE, List.of(3));
            machines.awaitServing(3);
            machines.stop(1);
            owed.mustWrite("today", 20, 2, 3);
            machines.stop(2, 3);
            machines.get(3).setBackTo(yesterday);

            machines.start(THREE, List.of(1, 3));
            if (machines.get(1).servesInTime()) {
                owed.write("new", 20, 1, 3);
            }
            machines.start(THREE, List.of(2));

            owed.check();
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.server.fault.Machines#algorithms")
    void rollingAllPeersBackToCopiesFromDifferentTimesLosesNoWrites(String consensus) {
        try (Machines machines = new Machines(directory, consensus, 3)) {
            AcknowledgedWrites owed = machines.inService(THREE, ALL);
            for (int id : ALL) {
                machines.stop(id);
                machines.get(id).copyData(directory.resolve("copy-" + id));
                machines.start(THREE, List.of(id));
                machines.awaitServing(1, 2, 3);
                if (id < 3) { // writes after the last copy would be in no copy
                    owed.mustWrite(id == 1 ? "second" : "third", 20, 1, 2, 3);
                }
            }
            machines.stop(1, 2, 3);
            for (int id : ALL) {
                machines.get(id).setBackTo(directory.resolve("copy-" + id));
            }

            machines.start(THREE, List.of(1, 2));
            if (machines.get(1).servesInTime()) {
                owed.write("new", 20, 1, 2);
            }
            machines.start(THREE, List.of(3));

            owed.check();
        }
    }
}
