package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.OutcomeUnknownException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.simulation.mutant.SourceEdit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader is suspended with a write that only an observer has stored, and that observer becomes a voter meanwhile. */
@Tag("slow")
class DeposedLeaderIT {
    private static final String ALL = Machines.line(1, 2, 3, 4);

    @TempDir
    Path directory;

    @Test
    void itDoesNotAcknowledgeTheWriteThatItsSuccessorLacks() throws Exception {
        try (Machines machines = new Machines(directory, ProcessEnsemble.CONSENSUS, 4)) {
            startWithLeader1AndObserver4(machines);
            ServerProcess deposed = machines.get(1).peer();
            FluxkeeperClient writer = connect(machines, 1);

            machines.get(2).kill();
            machines.get(3).kill();
            Zxid before = deposed.status().orElseThrow().lastLogged();
            CompletableFuture<?> write = writer.raw().create("/x", new byte[0]).toFuture();
            await().until(() -> machines.get(4)
                    .status()
                    .filter(status -> status.lastLogged().isAfter(before))
                    .isPresent());
            deposed.pause();

            machines.start(ALL, List.of(2, 3));
            machines.awaitServing(2, 3);
            FluxkeeperClient operator = connect(machines, 2);
            change(operator, Map.of(3, address(machines, 3, "observer"), 4, address(machines, 4, "voter")), 1, 2, 4);
            deposed.goOn();

            assertThatThrownBy(() -> write.get(SOON.toSeconds(), TimeUnit.SECONDS))
                    .hasCauseInstanceOf(OutcomeUnknownException.class);
            assertThat(writer.raw()
                            .existence("/x", Freshness.linearizable())
                            .mapNotNull(ServerReply.Existence::stat)
                            .blockOptional(SOON))
                    .as("the deposed leader serves its successor's history")
                    .isEmpty();
            writer.close().block(SOON);
            operator.close().block(SOON);
        }
    }

    private void startWithLeader1AndObserver4(Machines machines) throws IOException {
        List<String> program = withPatientLinks();
        machines.all().forEach(machine -> machine.runs(program));
        // The leader must not step down in the moment between the loss of its followers and its suspension.
        Files.writeString(directory.resolve("machine-1/slow.yaml"), "timing: {syncTicks: 2400, initTicks: 2400}\n");
        machines.start(Machines.line(1), List.of(1), "--config", "/slow.yaml");
        machines.awaitServing(1);
        machines.start(ALL, List.of(2, 3, 4));
        FluxkeeperClient operator = connect(machines, 1);
        change(
                operator,
                Map.of(
                        2,
                        address(machines, 2, "voter"),
                        3,
                        address(machines, 3, "voter"),
                        4,
                        address(machines, 4, "observer")),
                1,
                2,
                3);
        operator.close().block(SOON);
        machines.awaitVote(4);
        assertThat(machines.leader().number).isEqualTo(1);
    }

    /** Links time out after seconds of silence, which would leave too little time on a busy machine. */
    private List<String> withPatientLinks() throws IOException {
        Path root = PatchedServer.SOURCE_ROOTS.get(0);
        Path file = root.resolve("io/fluxkeeper/server/peer/PeerLinksConfig.java");
        PatchedServer server = new PatchedServer(directory.resolve("patched"));
        server.put(
                root,
                file,
                SourceEdit.replace(
                        "the links' lifetime",
                        Files.readString(file),
                        "Duration.ofSeconds(4)",
                        "Duration.ofMinutes(5)"));
        server.compile();
        return server.command();
    }

    private static FluxkeeperClient connect(Machines machines, int machine) {
        return FluxkeeperClient.builder()
                .addresses(machines.addresses(machine))
                .withoutSession()
                .keepAlive(Duration.ofSeconds(2), SOON)
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
    }

    private static String address(Machines machines, int machine, String role) {
        return machines.translate("10.0.0." + machine + ":7501:7401:" + role, machines.get(machine));
    }

    private static void change(FluxkeeperClient operator, Map<Integer, String> changes, Integer... voters) {
        operator.admin().members().change(changes).block(SOON);
        await("the voters " + List.of(voters))
                .until(() -> operator.admin().members().list().block(SOON).members().stream()
                        .filter(ServerReply.Member::votes)
                        .map(member -> member.peer().value())
                        .toList()
                        .equals(List.of(voters)));
    }
}
