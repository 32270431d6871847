package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.released.ReleasedData;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ensembles that an earlier release served below semantics version 4, where it ignored their ACLs. */
@Tag("slow")
class UnraisedDataTest {
    @TempDir
    private Path directory;

    private LocalMachines machinesWith(ReleasedData released) throws IOException {
        LocalMachines machines =
                new LocalMachines(directory, released.consensus().toString());
        released.unpack(directory);
        for (int id = 1; id <= ReleasedData.PEERS; id++) {
            Path recorded = directory.resolve("data-" + id);
            if (Files.exists(recorded)) {
                Files.move(recorded, machines.data(id));
            }
        }
        return machines;
    }

    private static String text(LocalMachines machines, int machine, String path) {
        return machines.ask(
                machine, client -> client.raw().sync().then(client.at(path).text()));
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.core.released.ReleasedData#withTwoFounders")
    void twoFoundersOfTheLastReleaseBeginToEnforceTheirAcls(ReleasedData released) throws IOException {
        try (LocalMachines machines = machinesWith(released)) {
            machines.start(1, 1, 2, 3);
            machines.start(2, 1, 2, 3);
            machines.awaitServing(1, 2);

            assertThatThrownBy(() -> text(machines, 2, "/closed")).hasMessageContaining("NO_AUTH");
            machines.start(3, 1, 2, 3);
            machines.awaitServing(3);
            assertThatThrownBy(() -> text(machines, 3, "/closed")).hasMessageContaining("NO_AUTH");
            assertThat(text(machines, 3, "/open")).isEqualTo("public");
        }
    }

    @Test
    void twoFoundersEnforceAclsFromTheirFirstRequestOn() {
        try (LocalMachines machines = new LocalMachines(directory, "zab")
                .withAll(ConfigKey.FOUND, "1,2")
                .withAll(ConfigKey.TICK_TIME, "10ms")) {
            machines.start(1, 1, 2, 3);
            machines.start(2, 1, 2, 3);
            machines.create(1, "/closed");
            machines.ask(
                    1,
                    client -> client.at("/closed").setAcl(List.of(new Acl(Acl.ALL, new Identity("ip", "192.0.2.1")))));

            assertThatThrownBy(() -> text(machines, 2, "/closed")).hasMessageContaining("NO_AUTH");
            assertThat(machines.ask(1, client -> client.admin().settings()).settings())
                    .anyMatch(setting -> setting.name().equals(SemanticsVersion.SETTING)
                            && setting.value() == SemanticsVersion.known());
        }
    }

    @ParameterizedTest
    @MethodSource("io.fluxkeeper.core.released.ReleasedData#withReservedZnodes")
    void znodesAtReservedPathsMoveAsideAndQuotasTakeEffect(ReleasedData released) throws IOException {
        try (LocalMachines machines = machinesWith(released)) {
            machines.startAll(1, 2, 3);
            machines.awaitServing(1, 2, 3);

            List<String> names = machines.ask(3, client -> client.raw().children("/zookeeper"))
                    .names();
            assertThat(names)
                    .map(name -> name.replaceAll("-moved-[0-9a-f]+$", "-moved"))
                    .containsExactly("config", "members-moved", "quota", "users-moved");
            assertThat(text(machines, 3, "/zookeeper/" + names.get(1))).isEqualTo("our members");
            assertThat(text(machines, 3, "/zookeeper/" + names.get(3) + "/anna/mail"))
                    .isEqualTo("anna@example.org");
            assertThatThrownBy(() -> machines.create(2, "/open/child")).hasMessageContaining("QUOTA_EXCEEDED");
        }
    }

    /** Read-only mode is the only way to be served without a leader. The peer with raised data shows that it would have begun. */
    @Test
    void noPortServesOldDataWithoutALeader() throws Exception {
        try (LocalMachines old = machinesWith(new ReleasedData("7aff75e6", Algorithm.ZAB, ""));
                LocalMachines raised = new LocalMachines(directory.resolve("raised"), "zab")) {
            new ReleasedData("c047637f", Algorithm.ZAB, "").unpack(directory.resolve("raised"));
            Files.move(directory.resolve("raised/data-1"), raised.data(1));
            for (LocalMachines machines : List.of(old, raised)) {
                machines.withAll(ConfigKey.READ_ONLY_MODE, "true").withAll(ConfigKey.READ_WAIT, "200ms");
                machines.start(1, 1, 2, 3);
            }
            await().until(() -> word(raised, "isro").equals("ro"));
            assertThat(staleText(raised)).isEqualTo("acknowledged by three");

            assertThatThrownBy(() -> staleText(old)).hasMessageContaining("no state that it could serve");
            assertThat(word(old, "isro")).isEqualTo("null");
            assertThat(word(old, "srvr")).contains("not currently serving");
            assertThat(old.get(1, "/readyz").statusCode()).isEqualTo(503);
            assertThat(adminStatus(old, "/znode?path=/config/last")).isEqualTo(503);
        }
    }

    private static String staleText(LocalMachines machines) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(machines.peer(1).clientAddress().toString())
                .withoutSession()
                .connectTimeout(Duration.ofSeconds(3))
                .requestTimeout(Duration.ofSeconds(3))
                .start();
        try {
            return client.at("/config/last")
                    .freshness(Freshness.allowStale(_ -> {}))
                    .text()
                    .block(SOON);
        } finally {
            client.close().block(SOON);
        }
    }

    private static String word(LocalMachines machines, String word) throws IOException {
        try (Socket socket = new Socket(
                "127.0.0.1", machines.peer(1).zooKeeperAddress().orElseThrow().port())) {
            socket.getOutputStream().write(word.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static int adminStatus(LocalMachines machines, String page) throws IOException, InterruptedException {
        String token = Files.readString(machines.data(1).resolve("operator.token"));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + machines.peer(1).adminAddress().orElseThrow() + page))
                .header("Authorization", "Bearer " + token.strip())
                .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
    }
}
