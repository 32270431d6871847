package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.SinglePeerEnsemble;
import io.fluxkeeper.server.TestPorts;
import io.fluxkeeper.server.operator.CommandLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.ZooKeeperMain;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** With default settings and a full undo log, zkCli deletes a running Kafka's topics and configuration. One command restores each. */
class UndoUnderKafka {
    private static final List<String> DELETED = List.of("/kafka/brokers/topics", "/kafka/config");

    private final List<Integer> ports = TestPorts.take(1);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void givePortsBack() {
        TestPorts.giveBack(ports);
    }

    @Test
    void everyRecordIsReadableAfterTheUndeleteAndARestart() throws Exception {
        try (SinglePeerEnsemble peer = new SinglePeerEnsemble(directory.resolve("peer"))) {
            String address = peer.server().zooKeeperAddress().orElseThrow().toString();
            FluxkeeperClient client = peer.lastingClient();
            CommandLines cli = new CommandLines(peer.server().clientAddress().toString());
            try (RealKafka kafka = startKafka(address)) {
                assertThat(kafka.use("old")).containsExactly("old has [old]");
                fillUndoLog(client);
                for (String path : DELETED) {
                    Launcher.java(
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    ZooKeeperMain.class.getName(),
                                    "-server",
                                    address,
                                    "deleteall",
                                    path)
                            .run(SOON);
                    assertThat(client.raw().exists(path).block(SOON)).isNull();
                }
                for (String path : DELETED) {
                    CommandLines.Run revert = cli.run("revert", path, "--undelete", "--yes");
                    assertThat(revert.code()).as(revert.err()).isZero();
                }
                assertThat(peer.children("/kafka/config/topics")).containsExactly("old");
            }
            await().until(() -> peer.children("/kafka/brokers/ids").isEmpty());
            try (RealKafka kafka = startKafka(address)) {
                assertThat(kafka.use("new")).containsExactlyInAnyOrder("old has [old, new]", "new has [new]");
            }
        }
    }

    private RealKafka startKafka(String address) throws IOException {
        return new RealKafka(
                directory, ports.get(0), address, List.of("zookeeper.session.timeout.ms=18000"), List.of());
    }

    private static void fillUndoLog(FluxkeeperClient client) {
        Zxid start = client.raw().sync().block(SOON).zxid();
        Flux.range(0, 400)
                .map(i -> "/busy/" + i % 20 + "/job-" + i)
                .concatMap(path -> client.raw()
                        .create(CreateSpec.of(path).data(new byte[500_000]).withParents())
                        .then(client.raw().delete(path)))
                .blockLast(SOON);
        assertThat(client.pastReach("/busy").block(SOON).zxid())
                .as("the log is full")
                .isGreaterThan(start);
    }
}
