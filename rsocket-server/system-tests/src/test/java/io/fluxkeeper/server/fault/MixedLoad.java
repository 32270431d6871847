package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.protocol.ServerReply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;

/** A client of each kind, writing to an ensemble while the test reconfigures it. */
final class MixedLoad implements AutoCloseable {
    private static final int WRITES_BETWEEN = 3;

    final ReconfigurableClients.Native ofJava;

    private final ProcessEnsemble ensemble;
    private final List<ReconfigurableClient> users;

    MixedLoad(ProcessEnsemble ensemble, List<Integer> zooKeeperPorts) {
        this.ensemble = ensemble;
        ofJava = new ReconfigurableClients.Native("java", ensemble.addresses());
        users = List.of(
                ofJava,
                new ReconfigurableClients.OfZooKeeper("zookeeper", zooKeeperPorts),
                new ReconfigurableClients.CommandLine("shell", ensemble.addresses()));
    }

    void start() {
        ensemble.awaitServing();
        FluxkeeperClient setUp = ensemble.connectTo(ensemble.peer(1));
        setUp.raw().create("/load", null).block(SOON);
        setUp.close().block(SOON);
        users.forEach(ReconfigurableClient::start);
        awaitProgress();
    }

    /** Switches the clients to TLS, one by one. */
    void change(ReconfigurableClient.TlsFilesOfUser files) {
        users.forEach(each -> {
            each.change(files);
            awaitProgress();
        });
    }

    void restartOneByOne() {
        for (ServerProcess peer : ensemble.peers) {
            assertThat(peer.terminate()).isZero();
            awaitProgress();
            peer.start();
            ensemble.awaitServing(peer);
            awaitProgress();
        }
    }

    /** Waits until every client makes progress with its current connection settings. */
    void awaitProgress() {
        int[] goals =
                users.stream().mapToInt(user -> user.written() + WRITES_BETWEEN).toArray();
        Awaitility.await("all users get on").pollInterval(Duration.ofMillis(20)).until(() -> {
            boolean all = true;
            for (int i = 0; i < goals.length; i++) {
                users.get(i).checkUnharmed();
                all &= users.get(i).hasChanged() && users.get(i).written() >= goals[i];
            }
            return all;
        });
    }

    /** Stops the clients, and checks that none has lost its session, and that every peer has all their writes. */
    void stopAndCheck() throws InterruptedException {
        for (ReconfigurableClient each : users) {
            each.stop();
            each.checkUnharmed();
        }
        ensemble.peers.forEach(this::checkThatItHasEverything);
    }

    /** Queries this peer only. */
    private void checkThatItHasEverything(ServerProcess peer) {
        FluxkeeperClient client = peer.connect();
        client.raw().sync().block(SOON);
        for (ReconfigurableClient user : users) {
            ServerReply.Data found = client.raw().get(user.path).block(SOON);
            assertThat(found.stat().version())
                    .as("%s at peer %d", user.path, peer.id)
                    .isEqualTo(user.written());
            assertThat(new String(found.data(), StandardCharsets.US_ASCII)).isEqualTo(String.valueOf(user.written()));
        }
        client.close().block(SOON);
    }

    @Override
    public void close() {
        users.forEach(ReconfigurableClient::close);
    }
}
