package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.MemberList;
import io.fluxkeeper.core.znode.ZnodeData;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A lost majority returns with its old data, after a survivor has continued with {@code --accept-loss}. These tests need the real
 * peer port, which decides who dials whom and what a rejection says, so they wait in real time. The port is the same for both
 * algorithms, so each case uses one, unless {@code -Dfault.consensus} chooses. {@code UnsafeRecoveryContract} and the simulation's
 * {@code ReturningMajority} test the rules of both in virtual time.
 */
@Tag("slow")
class ReturningMajorityTest {
    private static final String SUPERSEDED = "the ensemble has continued without this peer";

    @TempDir
    private Path directory;

    /** Nobody at the old site dials the observer, because it has the largest id. */
    @Test
    void theOldSiteStopsForGoodAndKeepsItsData() {
        try (LocalMachines machines = impatient("zab")) {
            startThree(machines);
            machines.start(4, 1, 2, 3, 4);
            changeMembers(machines, 1, Map.of(4, machines.address(4) + ":observer"));
            assertThat(machines.names(4)).containsExactly("both");
            machines.stop(4);
            machines.create(1, "/old");
            machines.stop(1, 2, 3);
            machines.start(4, ConfigKey.ACCEPT_LOSS, "true", 1, 2, 3, 4);
            changeMembers(machines, 4, Map.of(1, "none", 2, "none", 3, "none", 4, machines.address(4) + ":voter"));

            machines.startAll(1, 2, 3);

            awaitSuperseded(machines, 1, 2, 3);
            machines.create(4, "/new");
            assertThat(machines.names(4)).containsExactly("both", "new");

            machines.stop(1, 2, 3, 4);
            machines.startAll(1, 2, 3);
            awaitSuperseded(machines, 1, 2, 3);

            machines.start(1, ConfigKey.ACCEPT_LOSS, "true", 1, 2, 3);
            machines.awaitServing(1, 2, 3);
            assertThat(machines.names(2)).containsExactly("both", "old");
        }
    }

    @ParameterizedTest
    @CsvSource({"zab, 1", "multi-paxos, 3"})
    void aMajorityThatAlreadyServesStopsWhenItMeetsTheSurvivor(String consensus, int survivor) {
        try (LocalMachines machines = impatient(consensus)) {
            int[] alone = new int[survivor];
            alone[survivor - 1] = survivor;
            int other = 4 - survivor;
            startThree(machines);
            machines.stop(1, 2, 3);
            machines.start(survivor, ConfigKey.ACCEPT_LOSS, "true", alone);
            machines.create(survivor, "/new");
            machines.stop(survivor);
            machines.start(2, 1, 2, 3);
            machines.start(other, 1, 2, 3);
            machines.awaitServing(2, other);

            machines.start(survivor, alone);

            awaitSuperseded(machines, 2, other);
            assertThat(machines.names(survivor)).contains("new");

            machines.stop(survivor); // its flags may have been a mistake
            machines.awaitServing(2, other);
            assertThat(machines.names(2)).containsExactly("both");
        }
    }

    @Test
    void peersWhoseIdsWereGivenToNewMachinesStop() {
        try (LocalMachines machines = impatient("multi-paxos")) {
            startThree(machines);
            machines.stop(1, 2, 3);
            machines.start(3, ConfigKey.ACCEPT_LOSS, "true", 1, 2, 3);
            machines.awaitServing(3);
            byte[] replaced = ZnodeData.text(machines.flag(4, 5, 3).replace(',', '\n'));
            machines.ask(3, client -> client.raw().create(MemberList.PATH, replaced));

            machines.start(1, 1, 2, 3);
            machines.start(2, 1, 2, 3);
            awaitSuperseded(machines, 1, 2);

            machines.start(1, 4, 5, 3);
            machines.start(2, 4, 5, 3);
            machines.create(4, "/new");
            assertThat(machines.names(5)).containsExactly("both", "new");
            machines.stop(1, 2, 3);
            machines.start(1, 1, 2, 3);
            machines.start(2, 1, 2, 3);
            awaitSuperseded(machines, 1, 2);
        }
    }

    @ParameterizedTest
    @CsvSource({"zab, false", "multi-paxos, true"})
    void anOldPeerDoesNotMakeTheReplacedOnesAQuorumOfTheNewVoters(String consensus, boolean staysListed) {
        try (LocalMachines machines = impatient(consensus)) {
            startThree(machines);
            machines.start(4, 1, 2, 3, 4);
            changeMembers(machines, 1, Map.of(4, machines.address(4) + ":observer"));
            machines.create(4, "/observed");
            machines.stop(1, 2, 3);
            machines.start(4, ConfigKey.ACCEPT_LOSS, "true", 5, 6, 0, 4);
            machines.awaitServing(4);
            machines.start(1, 5, 6, 0, 4);
            machines.start(2, 5, 6, 0, 4);
            changeMembers(
                    machines,
                    4,
                    Map.of(
                            1,
                            machines.address(5),
                            2,
                            machines.address(6),
                            3,
                            staysListed ? machines.address(3) + ":observer" : "none",
                            4,
                            machines.address(4) + ":voter"));
            machines.awaitServing(5, 6);

            machines.startAll(1, 2, 3);

            int[] excluded = staysListed ? new int[] {1, 2} : new int[] {1, 2, 3};
            awaitSuperseded(machines, excluded);
            await().during(Duration.ofSeconds(6))
                    .until(() -> IntStream.of(excluded)
                            .noneMatch(old -> machines.peer(old).status().serving()));
        }
    }

    /** The survivor has the lowest id, so the old and the new machines both dial it. */
    @Test
    void aReplacedPeerDoesNotTakeItsIdBackWhileItsSuccessorRestarts() {
        try (LocalMachines machines = impatient("zab")) {
            startThree(machines);
            machines.names(2);
            machines.stop(1, 2, 3);
            machines.start(1, ConfigKey.ACCEPT_LOSS, "true", 1, 2, 3);
            machines.awaitServing(1);
            machines.start(2, 1, 5, 6);
            machines.start(3, 1, 5, 6);
            changeMembers(machines, 1, Map.of(2, machines.address(5), 3, machines.address(6)));
            machines.awaitServing(5, 6);
            machines.stop(5);

            machines.start(2, 1, 2, 3);

            await().until(() -> machines.get(2, "/readyz").body().contains("list its id at another address"));
            machines.start(2, 1, 5, 6);
            machines.awaitServing(5);
            assertThat(machines.peer(2).status().serving()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"zab, true", "multi-paxos, false"})
    void aPeerThatWasReplacedWithoutARecoveryDoesNotTakeItsIdBackEither(String consensus, boolean byMemberList) {
        try (LocalMachines machines = impatient(consensus)) {
            startThree(machines);
            machines.names(3);
            machines.stop(3);
            machines.start(3, 1, 2, 6);
            machines.awaitServing(6);
            if (byMemberList) {
                changeMembers(machines, 1, Map.of(3, machines.address(6)));
            } else {
                machines.start(1, 1, 2, 6);
                machines.start(2, 1, 2, 6);
            }
            machines.awaitServing(1, 2, 6);
            machines.create(6, "/new");

            machines.stop(6);
            machines.start(3, 1, 2, 3);
            await().until(() -> machines.peer(3).status().serving()
                    || machines.get(3, "/readyz").body().contains("list its id at another address"));
            assertThat(machines.peer(3).status().serving()).isFalse();
            machines.start(3, 1, 2, 6);

            machines.awaitServing(6);
            assertThat(machines.peer(3).status().serving()).isFalse();
        }
    }

    @Test
    void zxidsAfterARecoveryExceedThoseOfLostWritesAtEverySurvivor() {
        try (LocalMachines machines = impatient("multi-paxos")) {
            startThree(machines);
            machines.start(4, 1, 2, 3, 4);
            changeMembers(machines, 1, Map.of(4, machines.address(4) + ":observer"));
            machines.names(4);
            machines.names(1);
            machines.stop(1, 4);
            IntStream.range(0, 10).forEach(lost -> machines.create(2, "/lost" + lost));
            Zxid lost = czxid(machines, 2, "/lost9");
            machines.stop(2, 3);

            machines.start(4, 1, 2, 3, 4);
            machines.start(1, ConfigKey.ACCEPT_LOSS, "true", 1, 2, 3, 4);
            machines.create(4, "/new");
            machines.start(1, 1, 2, 3, 4);
            machines.start(4, 1, 2, 3, 4);

            assertThat(czxid(machines, 1, "/new")).isGreaterThan(lost).isEqualTo(czxid(machines, 4, "/new"));
        }
    }

    private static Zxid czxid(LocalMachines machines, int machine, String path) {
        return machines.ask(
                        machine, client -> client.raw().sync().then(client.raw().get(path)))
                .stat()
                .czxid();
    }

    /** An unsafe recovery waits for ten times {@code initTicks}, which is four seconds here. */
    private LocalMachines impatient(String consensus) {
        return new LocalMachines(directory, System.getProperty("fault.consensus", consensus))
                .withAll(ConfigKey.TICK_TIME, "10ms")
                .withAll(ConfigKey.SYNC_TICKS, "40")
                .withAll(ConfigKey.INIT_TICKS, "40")
                .withAll(ConfigKey.DISK_STALL_TICKS, "300");
    }

    private static void startThree(LocalMachines machines) {
        machines.startAll(1, 2, 3);
        machines.awaitServing(1, 2, 3);
        machines.create(1, "/both");
    }

    private static void changeMembers(LocalMachines machines, int machine, Map<Integer, String> changes) {
        machines.awaitServing(machine);
        machines.ask(machine, client -> client.admin().members().change(changes));
    }

    private static void awaitSuperseded(LocalMachines machines, int... old) {
        for (int machine : old) {
            machines.awaitRefusal(machine, SUPERSEDED);
        }
    }
}
