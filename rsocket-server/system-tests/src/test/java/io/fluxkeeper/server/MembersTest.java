package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.config.ConfigKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Adds and removes voters and observers of an in-process ensemble while a client keeps working. */
class MembersTest {

    private EmbeddedEnsemble ensemble;
    private FluxkeeperClient client;

    @BeforeEach
    void start() {
        ensemble = EmbeddedEnsemble.start(3, peer -> peer.set(ConfigKey.READ_WAIT, "10m"))
                .block(SOON);
        ensemble.ready().block(SOON);
        client = connect(ensemble.addresses().toString().replaceAll("[\\[\\] ]", ""));
    }

    @AfterEach
    void stop() {
        client.close().block(SOON);
        ensemble.close().block(SOON);
    }

    private static FluxkeeperClient connect(String addresses) {
        return FluxkeeperClient.builder()
                .addresses(addresses.split(","))
                .sessionTimeout(Duration.ofSeconds(60)) // so that a missed heartbeat cannot trigger failover first
                .connect()
                .block(SOON);
    }

    private List<Integer> voters() {
        return client.admin().members().list().block(SOON).members().stream()
                .filter(ServerReply.Member::votes)
                .map(member -> member.peer().value())
                .toList();
    }

    @Test
    void addsAPeerAndRemovesTheLeader() {
        client.raw().create("/a", new byte[] {1}).block(SOON);
        assertThat(ensemble.add().block(SOON)).isEqualTo(new PeerId(4));
        assertThat(voters()).containsExactly(1, 2, 3, 4);

        PeerId leader = ensemble.leader().orElseThrow();
        ensemble.remove(leader).block(SOON);

        assertThat(voters()).hasSize(3).doesNotContain(leader.value());
        assertThat(client.raw().get("/a").block(SOON).data()).containsExactly(1);
        client.raw().set("/a", new byte[] {2}).block(SOON);
    }

    /** The removed peer keeps running. Without failover its clients would wait for a leader, here for ten minutes. */
    @Test
    void clientsOfARemovedPeerFailOver() {
        List<FluxkeeperClient> writers = Stream.generate(
                        () -> connect(ensemble.addresses().toString().replaceAll("[\\[\\] ]", "")))
                .limit(15)
                .toList();
        client.raw().create("/count", null).block(SOON);
        AtomicBoolean removed = new AtomicBoolean();
        CompletableFuture<Long> written = Flux.fromIterable(writers)
                .flatMap(writer -> Mono.defer(() -> writer.raw().set("/count", null))
                        .repeat(() -> !removed.get())
                        .concatWith(Mono.defer(() -> writer.raw().set("/count", null))))
                .count()
                .toFuture();

        PeerId going = ensemble.leader().orElseThrow();
        client.admin().members().change(Map.of(going.value(), "none")).block(SOON);
        await().until(() -> !ensemble.peer(going).orElseThrow().status().serving());
        removed.set(true);

        assertThat(written).succeedsWithin(SOON);
        client.raw().sync().block(SOON);
        assertThat((long) client.raw().get("/count").block(SOON).stat().version())
                .isEqualTo(written.join());
        Flux.fromIterable(writers).flatMap(FluxkeeperClient::close).blockLast(SOON);
    }

    @Test
    void anObserverServesAndNeverVotes() {
        List<Integer> ports = TestPorts.take(2);
        String place = "127.0.0.1:" + ports.get(0) + ":" + ports.get(1);
        String others = client.admin().members().list().block(SOON).members().stream()
                .map(member -> member.peer() + "=" + member.address())
                .collect(Collectors.joining(","));
        client.admin().members().change(Map.of(9, place + ":observer")).block(SOON);
        FluxkeeperServer observer = FluxkeeperServer.builder()
                .set(ConfigKey.ID, "9")
                .set(ConfigKey.ENSEMBLE, others + ",9=" + place)
                .start()
                .block(SOON);
        try {
            observer.ready().block(SOON);
            FluxkeeperClient far = connect("127.0.0.1:" + ports.get(1));
            List<TreeEvent> seen = new CopyOnWriteArrayList<>();
            Disposable watch = far.watch(WatchSpec.subtree("/")).subscribe(seen::add);
            far.raw().create("/b", new byte[] {3}).block(SOON);
            client.raw().set("/b", new byte[] {4}).block(SOON);
            await().until(() -> seen.size() >= 2);
            assertThat(far.raw().get("/b").block(SOON).data()).containsExactly(4);
            watch.dispose();

            far.close().block(SOON);
            assertThat(voters()).containsExactly(1, 2, 3);
            observer.kill().block(SOON);
            ensemble.kill(new PeerId(1)).block(SOON);
            client.raw().set("/b", new byte[] {5}).block(SOON); // the quorum is now two of three voters
        } finally {
            observer.kill().block(SOON);
            TestPorts.giveBack(ports);
        }
    }
}
