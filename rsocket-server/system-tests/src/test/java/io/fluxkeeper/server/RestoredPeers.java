package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.journal.EnsembleFile;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.config.ConfigText;
import io.fluxkeeper.server.config.ServerConfig;
import io.fluxkeeper.server.tool.RestoreCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import reactor.core.publisher.Mono;

/** Three in-process peers to be restored from a backup. The test starts each one explicitly. */
public final class RestoredPeers implements AutoCloseable {

    private final List<Integer> ports = TestPorts.take(6);
    private final Map<Integer, FluxkeeperServer> running = new TreeMap<>();
    private final Path directory;
    private final String consensus;

    public RestoredPeers(Path directory, String consensus) {
        this.directory = directory;
        this.consensus = consensus;
    }

    private ConfigText config(int id) {
        String ensemble = IntStream.rangeClosed(1, 3)
                .mapToObj(peer -> peer + "=127.0.0.1:" + ports.get(peer - 1) + ":" + ports.get(peer + 2))
                .collect(Collectors.joining(","));
        return new ConfigText()
                .set(ConfigKey.ID, Integer.toString(id))
                .set(ConfigKey.ENSEMBLE, ensemble)
                .set(ConfigKey.CONSENSUS, consensus)
                .set(ConfigKey.DATA, directory.resolve("restored-" + id).toString());
    }

    public void restore(int id, Path backup) {
        RestoreCommand.restore(ServerConfig.of(config(id)), backup, true);
    }

    public FluxkeeperServer start(int id) {
        return start(id, ConfigKey.ZOOKEEPER_PORT, "0");
    }

    /** Stops the peer first if it is running. */
    public FluxkeeperServer start(int id, ConfigKey<?> key, String value) {
        if (running.containsKey(id)) {
            running.remove(id).stop().block(SOON);
        }
        running.put(
                id,
                FluxkeeperServer.builder()
                        .config(ServerConfig.of(config(id).set(key, value)))
                        .start()
                        .block(SOON));
        return running.get(id);
    }

    void loseDisk(int id) {
        FluxkeeperServer peer = running.remove(id);
        peer.kill().block(SOON);
        new TemporaryDirectory(peer.dataDirectory()).delete();
    }

    public <T> T ask(int id, Function<FluxkeeperClient, Mono<T>> request) {
        Mono<FluxkeeperClient> client = FluxkeeperClient.builder()
                .addresses(running.get(id).clientAddress().toString())
                .requestTimeout(SOON)
                .connect();
        return Mono.usingWhen(client, request, FluxkeeperClient::close).block(SOON);
    }

    /** Waits until every running peer serves and has persisted that all of them are voters. */
    public void awaitVotes() {
        running.forEach((id, peer) -> await().ignoreException(EnsembleFile.Damaged.class) // the file may be mid-write
                .atMost(SOON)
                .untilAsserted(() -> {
                    assertThat(peer.status())
                            .matches(status -> status.serving() && status.membership() == Membership.FOUNDED);
                    JointConfig members = EnsembleFile.read(new DiskFiles(peer.dataDirectory()))
                            .members();
                    assertThat(members)
                            .matches(known -> known.committed().peers().size() >= running.size());
                }));
    }

    @Override
    public void close() {
        running.values().forEach(peer -> peer.kill().block(SOON));
        TestPorts.giveBack(ports);
    }
}
