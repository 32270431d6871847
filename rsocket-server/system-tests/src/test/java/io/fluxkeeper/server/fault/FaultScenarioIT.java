package io.fluxkeeper.server.fault;

import io.fluxkeeper.server.config.HostPort;
import io.fluxkeeper.server.recipe.PartitionRoundsIT;
import io.fluxkeeper.server.streams.StreamCutsIT;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes one ensemble of real processes through every fault of the long fault tests, once, with their checks.
 * {@code -Dfault.seed=N} varies the victims, and {@code -Dfault.consensus=multi-paxos} changes the algorithm.
 */
@Tag("slow")
class FaultScenarioIT {

    private static final List<Integer> PEERS = List.of(1, 2, 3);
    private static final int STREAM_WRITES = 2_000;
    private static final int STREAM_CUTS = 10;

    @TempDir
    Path directory;

    @Test
    void oneEnsembleSurvivesEveryFault() throws Exception {
        System.out.println("fault scenario: -Dfault.seed=" + FaultSeed.VALUE);
        try (Machines machines = new Machines(directory, ProcessEnsemble.CONSENSUS, MembersIT.MACHINES)) {
            machines.cable(2, 1);
            machines.cable(3, 1);
            machines.cable(3, 2);
            new FaultsIT().injectFaultsAndStop(start(machines), FaultsIT.KINDS);
            machines.removeCables();

            PausedLeaderIT.pauseLeaderRepeatedly(startWith(machines, PausedLeaderIT.CONFIGURATION));
            machines.stop(1, 2, 3);

            ProcessEnsemble ensemble = start(machines);
            List<HostPort> addresses = PEERS.stream()
                    .map(id -> new HostPort("127.0.0.1", machines.get(id).clientPort))
                    .toList();
            new StreamCutsIT().cutStreams(STREAM_WRITES, STREAM_CUTS, addresses);
            new PartitionRoundsIT().disturbWorkers(addresses);
            new LockRoundsIT().suspendHolders(ensemble, 1, directory);
            new DamagedFilesIT().damageFiles(ensemble, 1);
            killPeersAndChangeMembers(machines, ensemble);
        }
    }

    private static void killPeersAndChangeMembers(Machines machines, ProcessEnsemble ensemble) {
        Writers writers = Writers.started(ensemble);
        try {
            KillRoundsIT kills = new KillRoundsIT();
            kills.killAndRestart(ensemble, writers, true);
            kills.killAndRestart(ensemble, writers, false);
            new MembersIT().changeMembersAndCheck(machines, writers, 1);
        } finally {
            writers.close();
        }
    }

    private static ProcessEnsemble startWith(Machines machines, String configuration) throws IOException {
        for (int id : PEERS) {
            Files.writeString(machines.get(id).data().resolveSibling("fluxkeeper.yaml"), configuration);
        }
        return start(machines, "--config", Machines.DATA + ".yaml");
    }

    private static ProcessEnsemble start(Machines machines, String... flags) {
        machines.start(Machines.line(1, 2, 3), PEERS, flags);
        ProcessEnsemble ensemble = ProcessEnsemble.on(machines);
        ensemble.awaitServing();
        return ensemble;
    }
}
