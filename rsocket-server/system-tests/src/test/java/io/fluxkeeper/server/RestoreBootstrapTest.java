package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.zookeeper.RawZooKeeper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A restore is a bootstrap with an initial state. Tests real peers that are restored, empty, or still have their old
 * data.
 */
@Tag("slow")
class RestoreBootstrapTest {
    @TempDir
    private Path directory;

    /** Leaves three stopped peers with {@code /a} and {@code /b}. @return a backup with {@code /a} */
    private static Path runAndBackUp(LocalMachines machines) throws Exception {
        machines.startAll(1, 2, 3);
        machines.awaitServing(1, 2, 3);
        machines.create(1, "/a");
        Path backup = machines.backUp(1, "backup");
        machines.create(1, "/b");
        machines.stop(1, 2, 3);
        return backup;
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void restoringEveryPeerMakesOneEnsemble(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            Path backup = runAndBackUp(machines);
            machines.empty(1, 2, 3);
            for (int id : List.of(3, 1, 2)) {
                machines.restore(id, id, backup);
                machines.start(id, 1, 2, 3);
            }

            machines.awaitServing(1, 2, 3);
            machines.create(1, "/c");
            machines.stop(2); // restored last, so it is the first leader
            machines.create(3, "/d");
            machines.start(2, 1, 2, 3);
            machines.awaitServing(1, 2, 3);

            for (int machine = 1; machine <= 3; machine++) {
                assertThat(machines.names(machine)).containsExactly("a", "c", "d");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aRestoredPeerWaitsWhileTheOthersKeepTheirOldData(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            Path backup = runAndBackUp(machines);
            machines.empty(1);
            machines.restore(1, 1, backup);
            machines.start(1, 1, 2, 3);
            machines.awaitRefusal(1, "waiting for: 2, 3");

            machines.start(2, 1, 2, 3);
            machines.start(3, 1, 2, 3);
            machines.awaitServing(2, 3);
            machines.awaitRefusal(1, "restored from a backup, but peers [2, 3] already belong to an ensemble");
            assertThat(machines.names(2)).containsExactly("a", "b");

            machines.empty(2, 3);
            machines.start(2, 1, 2, 3);
            machines.start(3, 1, 2, 3);
            machines.awaitServing(1, 2, 3);
            assertThat(machines.names(3)).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aSecondRestoreOfTheSameBackupHasHigherZxids(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            Path backup = runAndBackUp(machines);
            Zxid before = Zxid.ZERO;
            for (int machine : List.of(4, 5)) {
                machines.restore(machine, 1, backup);
                machines.start(1, machine);
                machines.awaitServing(machine);
                Zxid token = machines.ask(machine, client -> client.raw().create("/lock", null))
                        .zxid();
                assertThat(token.epoch()).isGreaterThan(before.epoch());
                before = token;
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"zab, 1", "multi-paxos, 3"})
    void aRestoredEnsembleWaitsOutTheOldLeasesAfterEachStart(String consensus, int restored) throws Exception {
        Duration timeoutMax = Duration.ofSeconds(4);
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            machines.start(1, 4);
            machines.awaitServing(4);
            machines.create(4, "/a");
            machines.ask(4, client -> client.admin().changeSettings(Map.of("sessionTimeoutMillisMax", 4_000L)));
            machines.restoreWhileClientsRun(restored, restored, machines.backUp(4, "backup"));
            machines.stop(4);

            machines.startAll(1, 2, 3);
            machines.awaitRefusal(restored, "waiting 4 s after all founders are up");
            long restarted = System.nanoTime();
            machines.start(restored, 1, 2, 3);
            machines.awaitServing(2);

            assertThat(Duration.ofNanos(System.nanoTime() - restarted)).isGreaterThan(timeoutMax);
            assertThat(machines.names(2)).containsExactly("a");
            machines.start(restored, 1, 2, 3);
            assertThat(machines.data(restored).resolve("restore.wait")).doesNotExist();
        }
    }

    @Test
    void aWaitingPeerKeepsEmptyFoundersFromBootstrappingAndItsWaitCanBeSkipped() throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            machines.restoreWhileClientsRun(3, 3, releasedBackup("c047637f", "zab"));
            machines.start(3, 1, 2, 3);
            machines.start(1, ConfigKey.FOUND, "1,2", 1, 2, 3);
            machines.start(2, ConfigKey.FOUND, "1,2", 1, 2, 3);
            machines.awaitRefusal(1, "peers [3] were restored from a backup, but --found names only");

            machines.start(1, 1, 2, 3);
            machines.start(2, 1, 2, 3);
            machines.awaitRefusal(3, "waiting 60 s after all founders are up");
            Files.delete(machines.data(3).resolve("restore.wait"));
            machines.start(3, 1, 2, 3);

            assertThat(String.valueOf(machines.peer(3).status().note())).doesNotContain("waiting 60 s");
            machines.awaitServing(1, 2, 3);
            assertThat(machines.names(1)).containsExactly("released");
        }
    }

    @Test
    void theWaitBeginsOnlyWhenTheOldPeersAreGone() throws Exception {
        Duration timeoutMax = Duration.ofSeconds(3);
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            machines.startAll(1, 2, 3);
            machines.awaitServing(1, 2, 3);
            machines.ask(
                    2,
                    client -> client.admin().changeSettings(Map.of("sessionTimeoutMillisMax", timeoutMax.toMillis())));
            Path backup = machines.backUp(2, "backup");
            machines.stop(1);
            machines.empty(1);
            machines.restoreWhileClientsRun(1, 1, backup);
            machines.start(1, 1, 2, 3);
            machines.awaitRefusal(1, "already belong to an ensemble");
            await().during(timeoutMax).until(() -> !machines.peer(1).status().serving());

            machines.stop(2, 3);
            machines.empty(2, 3);
            long gone = System.nanoTime();
            machines.start(2, 1, 2, 3);
            machines.start(3, 1, 2, 3);
            machines.awaitServing(1);

            assertThat(Duration.ofNanos(System.nanoTime() - gone)).isGreaterThan(timeoutMax);
        }
    }

    @Test
    void theWaitCoversASessionFromBeforeTheLimitWasLowered() throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            machines.start(1, 1);
            machines.awaitServing(1);
            try (RawZooKeeper holder = new RawZooKeeper(
                    machines.peer(1).zooKeeperAddress().orElseThrow().toString())) {
                holder.connect(35_000);
                machines.ask(1, client -> client.admin().changeSettings(Map.of("sessionTimeoutMillisMax", 4_000L)));
                machines.restoreWhileClientsRun(2, 1, machines.backUp(1, "backup"));
            }

            machines.startWithoutEnsemble(2, 1);

            machines.awaitRefusal(2, "waiting 35 s after all founders are up");
        }
    }

    @Test
    void differentBackupsDoNotBootstrap() throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            Path older = runAndBackUp(machines);
            machines.startAll(1, 2, 3);
            machines.awaitServing(1, 2, 3);
            Path newer = machines.backUp(1, "newer");
            machines.empty(1, 2, 3);
            machines.restore(2, 2, newer);
            machines.restore(3, 3, older);

            machines.startAll(1, 2, 3);
            machines.awaitRefusal(1, "peers [2, 3] were not all restored from the same backup");

            machines.empty(3);
            machines.start(3, 1, 2, 3);
            machines.awaitServing(1, 2, 3);
            assertThat(machines.names(3)).containsExactly("a", "b");
        }
    }

    @Test
    void aDamagedRestoreDoesNotBootstrapAnEmptyTree() throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, "zab")) {
            machines.restore(4, 1, releasedBackup("31d7d29", "zab"));
            try (Stream<Path> files = Files.list(machines.data(4))) {
                for (Path state :
                        files.filter(file -> file.toString().endsWith(".mv")).toList()) {
                    Files.delete(state);
                }
            }

            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> machines.startWithoutEnsemble(4, 1)).hasMessageContaining("restore again");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "31d7d29, zab",
        "31d7d29, multi-paxos",
        "b5a95ff2, zab",
        "b5a95ff2, multi-paxos",
        "eeaf1c72, zab",
        "eeaf1c72, multi-paxos",
        "7aff75e6, zab",
        "7aff75e6, multi-paxos",
        "c047637f, zab",
        "c047637f, multi-paxos"
    })
    void aBackupOfAReleasedVersionRestores(String commit, String consensus) {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            machines.restore(2, 2, releasedBackup(commit, consensus));

            machines.startAll(1, 2, 3);

            machines.awaitServing(1, 2, 3);
            machines.create(3, "/new");
            assertThat(machines.names(1)).containsExactly("new", "released");
            assertThat(machines.ask(1, client -> client.admin().settings()).settings())
                    .anyMatch(setting -> setting.name().equals("semanticsVersion") && setting.value() == 9);
        }
    }

    /** Returns a backup of a single peer of that release with the znode {@code /released}. */
    private static Path releasedBackup(String commit, String consensus) {
        return Path.of("system-tests/src/test/resources/released", commit, consensus + ".backup");
    }
}
