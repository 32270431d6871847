package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real peers whose {@code --ensemble} disagrees with the stored member list: stale flags, copies, renumbering and typos. */
@Tag("slow")
class MemberAddressesTest {
    @TempDir
    private Path directory;

    /** Starts three peers with a stored member list and the znode {@code /a}. */
    private static void startWithList(LocalMachines machines) {
        machines.startAll(1, 2, 3);
        machines.awaitServing(1, 2, 3);
        machines.create(1, "/a");
        machines.ask(1, client -> client.admin().members().change(Map.of(3, machines.address(3))));
        awaitDurableList(machines, 1, 2, 3);
    }

    /** The second write ensures that each journal records the member list as committed. */
    private static void awaitDurableList(LocalMachines machines, int... all) {
        for (int machine : all) {
            machines.ask(
                    machine,
                    client -> client.raw().set("/a", null).then(client.raw().set("/a", null)));
        }
    }

    private static List<String> addressesAt(LocalMachines machines, int machine) {
        return machines.ask(machine, client -> client.admin().members().list()).members().stream()
                .map(ServerReply.Member::address)
                .toList();
    }

    private static String noteAt(LocalMachines machines, int machine) {
        return machines.ask(machine, client -> client.admin().status()).note();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aStaleSinglePeerFlagNeverSplitsTheEnsemble(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            machines.startAll(1);
            machines.awaitServing(1);
            machines.create(1, "/a");
            machines.start(2, 1, 2, 3);
            machines.start(3, 1, 2, 3);
            machines.ask(
                    1,
                    client -> client.admin().members().change(Map.of(2, machines.address(2), 3, machines.address(3))));
            await().until(() -> machines
                    .ask(1, client -> client.admin().members().list())
                    .members()
                    .stream()
                    .allMatch(ServerReply.Member::votes));
            machines.awaitServing(2, 3);
            awaitDurableList(machines, 1, 2, 3);

            machines.stop(1);
            assertThatThrownBy(() -> machines.startWithoutEnsemble(1, 1)).hasMessageContaining("--ensemble is missing");
            machines.start(1, 1);
            machines.awaitServing(1);
            assertThat(machines.names(1)).containsExactly("a");

            machines.empty(1);
            machines.start(1, 1);
            machines.awaitRefusal(
                    1, "so this peer will not start a new ensemble. To rejoin, restart this peer with all members");
            machines.start(1, 1, 2, 3);
            machines.awaitServing(1);
            assertThat(machines.names(1)).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aSinglePeerStopsServingWhenItsFormerEnsembleReturns(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            startWithList(machines);
            machines.stop(2, 3);
            machines.empty(1);
            machines.start(1, 1);
            machines.awaitServing(1);

            machines.start(2, 1, 2, 3);
            machines.start(3, 1, 2, 3);

            machines.awaitRefusal(1, "This peer has stopped serving");
            machines.awaitServing(2, 3);
            for (int machine = 1; machine <= 3; machine++) {
                int asked = machine;
                await().untilAsserted(() -> {
                    assertThat(machines.get(asked, "/readyz").body()).contains("in contact with another ensemble");
                    assertThat(machines.get(asked, "/metrics").body())
                            .containsPattern("fluxkeeper_peers_foreign\\S* [12]");
                });
            }
            assertThat(machines.get(2, "/readyz").statusCode())
                    .as("a stray peer takes no majority out of service")
                    .isEqualTo(200);
            assertThat(noteAt(machines, 2)).contains("peer 1 of ensemble");

            machines.empty(1);
            machines.start(1, 1, 2, 3);
            machines.awaitServing(1);
            assertThat(machines.names(1)).containsExactly("a");
            await().untilAsserted(() -> assertThat(noteAt(machines, 2)).isNull());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void clonedPeerNeverConnectsToTheOriginalEnsemble(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            startWithList(machines);
            machines.stop(2, 3);
            machines.copy(2, 5);
            machines.copy(3, 6);
            machines.start(2, 1, 2, 3); // peer 3 stays down, so that its copy could connect
            machines.awaitServing(1, 2);

            machines.start(3, 4, 5, 6);
            machines.start(2, 4, 5, 6);
            machines.awaitServing(5, 6);
            machines.ask(6, client -> client.raw().delete("/a"));

            assertThat(machines.names(1)).containsExactly("a");
            assertThat(addressesAt(machines, 6))
                    .containsExactly(machines.address(4), machines.address(5), machines.address(6));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void standaloneCloneAdvertisesNoAddressOfTheOriginalEnsemble(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            startWithList(machines);
            await().untilAsserted(() -> assertThat(zooKeeperConfig(machines, 3)).contains("server.1", "server.2"));
            awaitDurableList(machines, 3);
            machines.stop(3);
            machines.copy(3, 6);

            machines.start(3, ConfigKey.ACCEPT_LOSS, "true", 0, 0, 6);
            machines.awaitServing(6);
            machines.ask(6, client -> client.raw().delete("/a"));

            assertThat(machines.names(1)).containsExactly("a");
            assertThat(addressesAt(machines, 6)).containsExactly(null, null, machines.address(6));
            await().untilAsserted(() -> assertThat(zooKeeperConfig(machines, 6)).doesNotContain("server."));
        }
    }

    private static String zooKeeperConfig(LocalMachines machines, int machine) {
        return machines.ask(machine, client -> client.raw().get("/zookeeper/config"))
                .text();
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void renumberingNeedsOnlyCorrectFlags(String consensus) throws Exception {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            startWithList(machines);
            machines.stop(1, 2, 3);
            for (int machine = 1; machine <= 3; machine++) {
                Files.move(machines.data(machine), machines.data(machine + 3));
            }

            for (int id = 3; id >= 1; id--) { // so that the first dial, before the member list is read, fails
                machines.start(id, 4, 5, 6);
            }

            machines.awaitServing(4, 5, 6);
            assertThat(machines.names(5)).containsExactly("a");
            await().untilAsserted(() -> assertThat(noteAt(machines, 4))
                    .contains("`fluxkeeper ensemble " + machines.flag(4, 5, 6).replace(',', ' ') + "`"));
            machines.ask(
                    4,
                    client -> client.admin()
                            .members()
                            .change(Map.of(1, machines.address(4), 2, machines.address(5), 3, machines.address(6))));
            await().untilAsserted(() -> assertThat(noteAt(machines, 5)).isNull());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aWrongPortIsRefusedForARunningPeerAndSurvivedForAStoppedOne(String consensus) {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            startWithList(machines);
            Map<Integer, String> typo = Map.of(2, machines.address(5));
            for (int machine : List.of(1, 2)) {
                assertThatThrownBy(() -> machines.ask(
                                machine, client -> client.admin().members().change(typo)))
                        .hasMessageContaining("peer 2 is running at " + machines.address(2));
            }

            machines.stop(2);
            machines.awaitServing(1, 3);
            await().untilAsserted(() ->
                    machines.ask(1, client -> client.admin().members().change(typo)));
            awaitDurableList(machines, 1, 3);
            machines.stop(1);
            machines.start(2, 1, 2, 3);

            machines.awaitServing(2, 3);
            await().untilAsserted(() ->
                    assertThat(noteAt(machines, 3)).contains("`fluxkeeper ensemble 2=" + machines.address(2) + "`"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void anEmptyPeerLearnsTheMembersFromAFollower(String consensus) {
        try (LocalMachines machines = new LocalMachines(directory, consensus)) {
            startWithList(machines);
            machines.empty(3);
            machines.create(1, "/b");
            machines.awaitServing(1, 2);
            boolean firstLeads =
                    machines.peer(1).id().equals(machines.peer(1).status().leader());

            machines.start(3, firstLeads ? 0 : 1, firstLeads ? 2 : 0, 3);

            machines.awaitServing(3);
            assertThat(machines.names(3)).containsExactly("a", "b");
        }
    }
}
