package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.protocol.WatchScope;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Tests real peers that lag, or whose disks hang or are slow. */
@Timeout(300)
@Tag("slow")
class GrayFailureTest {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** One element per peer start. The first three are in id order. */
    private final List<StallingComponents> parts = new CopyOnWriteArrayList<>();

    private final CompletableFuture<Void> diskRecovers = new CompletableFuture<>();
    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private EmbeddedEnsemble ensemble;
    private PeerId leader;
    private PeerId follower;

    private void start(String consensus, boolean hinderStores) {
        AtomicInteger started = new AtomicInteger();
        ensemble = EmbeddedEnsemble.start(3, builder -> {
                    StallingComponents own = new StallingComponents(new HealthState());
                    own.beforeStage = hinderStores ? () -> {} : null;
                    parts.add(started.getAndIncrement() % 3, own);
                    builder.parts(() -> own)
                            .set(ConfigKey.CONSENSUS, consensus)
                            .set(ConfigKey.ADMIN, "127.0.0.1:0")
                            .set(ConfigKey.CHANGES_MAX, "10000");
                })
                .block(SOON);
        ensemble.ready().block(SOON);
        leader = await().atMost(SOON).until(() -> ensemble.leader().orElse(null), found -> found != null);
        follower = new PeerId(leader.value() == 1 ? 2 : 1);
    }

    @AfterEach
    void stop() {
        diskRecovers.complete(null);
        parts.forEach(each -> each.beforeAppend = () -> {});
        clients.forEach(client -> client.close().block(SOON));
        ensemble.close().block(SOON);
    }

    private StallingComponents partsOf(PeerId peer) {
        return parts.get(peer.value() - 1);
    }

    private FluxkeeperServer server(PeerId peer) {
        return ensemble.peer(peer).orElseThrow();
    }

    private String address(PeerId peer) {
        return server(peer).clientAddress().toString();
    }

    private FluxkeeperClient connect(PeerId peer) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(address(peer))
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
        clients.add(client);
        return client;
    }

    private HttpResponse<String> readyz(PeerId peer) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + server(peer).adminAddress().orElseThrow() + "/readyz");
        return HTTP.send(HttpRequest.newBuilder(uri).timeout(SOON).build(), HttpResponse.BodyHandlers.ofString());
    }

    @ParameterizedTest
    @CsvSource({"zab, journal", "multi-paxos, journal", "zab, state store", "multi-paxos, state store"})
    void followerWithAHungDiskDisconnectsClientsUntilItRecovers(String consensus, String part) throws Exception {
        boolean store = part.equals("state store");
        start(consensus, store);
        FluxkeeperClient writer = connect(leader);
        writer.raw().create("/watched", null).block(SOON);
        FluxkeeperClient watcher = watcherAtFollower();
        AtomicReference<Zxid> seen = new AtomicReference<>(Zxid.ZERO);
        Disposable watch = watcher.watch(
                        WatchSpec.of(ZnodePath.of("/watched"), WatchScope.ZNODE).from(ChangePosition.after(Zxid.ZERO)))
                .map(TreeEvent::zxid)
                .subscribe(seen::set, closed -> {});
        await().atMost(SOON).until(() -> seen.get().isAfter(Zxid.ZERO));

        if (store) {
            partsOf(follower).beforeStage = diskRecovers::join;
            Flux.range(0, 12_000)
                    .flatMap(i -> writer.raw().create("/n" + i, null), 200)
                    .blockLast(SOON);
        } else {
            partsOf(follower).beforeAppend = diskRecovers::join;
            writer.raw().create("/n0", null).block(SOON);
        }

        await().atMost(SOON).until(() -> !server(follower).status().serving());
        assertThat(server(follower).status().note()).contains("Disk stalled", part);
        HttpResponse<String> probe = readyz(follower);
        assertThat(probe.statusCode()).isEqualTo(503);
        assertThat(probe.body()).contains("Disk stalled", part);
        assertThatThrownBy(() -> readAtFollowerOnly("/watched")).hasMessageContaining("NOT_SERVING");
        Zxid written = writer.raw().set("/watched", new byte[1]).block(SOON).zxid();
        await("the watch has moved to another peer")
                .atMost(SOON)
                .until(() -> seen.get().equals(written));
        watch.dispose();

        diskRecovers.complete(null);

        await().atMost(SOON).until(() -> readyz(follower).statusCode() == 200);
        await().atMost(SOON).ignoreExceptions().until(() -> readAtFollowerOnly("/watched") != null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void clientsLeaveAFollowerWithASlowDisk(String consensus) throws Exception {
        start(consensus, false);
        FluxkeeperClient client = watcherAtFollower();
        FluxkeeperClient writer = connect(leader);
        writer.raw().create("/a", null).block(SOON);
        Disposable writes = writer.raw()
                .set("/a", null)
                .delaySubscription(Duration.ofMillis(20))
                .repeat()
                .subscribe();
        try {
            partsOf(follower).beforeAppend =
                    () -> LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());

            await().atMost(SOON).until(() -> readyz(follower).body().contains("Too slow to serve"));
            assertThat(readyz(follower).statusCode()).isEqualTo(503);
            await().atMost(SOON).until(() -> {
                client.raw().get("/a").block(SOON);
                return !client.admin().status().block(SOON).peer().equals(follower);
            });

            partsOf(follower).beforeAppend = () -> {};
            await().atMost(SOON).until(() -> readyz(follower).statusCode() == 200);
        } finally {
            writes.dispose();
        }
    }

    /** Connects a sessionless client to the follower. The client also knows the leader's address. */
    private FluxkeeperClient watcherAtFollower() {
        return await().atMost(SOON)
                .until(
                        this::connectToFollowerOrLeader,
                        client -> client.admin().status().block(SOON).peer().equals(follower));
    }

    private FluxkeeperClient connectToFollowerOrLeader() {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(address(follower), address(leader))
                .withoutSession()
                .connect()
                .block(SOON);
        clients.add(client);
        return client;
    }

    private byte[] readAtFollowerOnly(String path) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(address(follower))
                .givenAddressesOnly()
                .withoutSession()
                .requestTimeout(Duration.ofSeconds(1))
                .connect()
                .block(SOON);
        try {
            return client.raw().get(path).block(SOON).data();
        } finally {
            client.close().block(SOON);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void leaderWithASlowDiskTransfersLeadershipAndStaysAFollower(String consensus) {
        start(consensus, false);
        FluxkeeperClient writer = connect(follower);
        writer.raw().create("/a", null).block(SOON);
        partsOf(leader).beforeAppend =
                () -> LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());

        await().atMost(SOON).until(() -> {
            writer.raw().set("/a", null).block(SOON);
            return ensemble.leader().filter(now -> !now.equals(leader)).isPresent();
        });

        await().atMost(SOON).until(() -> server(leader).status().serving());
        writer.raw().set("/a", null).block(SOON);
        assertThat(ensemble.leader().orElseThrow()).isNotEqualTo(leader);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zab", "multi-paxos"})
    void aFollowerThatOnlyLaggedKeepsNoOldState(String consensus) throws IOException {
        start(consensus, false);
        FluxkeeperClient writer = connect(leader);
        Zxid before = writer.raw().create("/a", null).block(SOON).zxid();
        await().atMost(SOON)
                .until(() -> !before.isAfter(server(follower).status().applied()));
        Path directory = ensemble.dataDirectory(follower);
        List<String> oldState = files(directory, "state-");
        ensemble.stop(follower).block(SOON);
        byte[] value = new byte[1_000_000];
        Zxid last = Flux.range(0, 150)
                .concatMap(i -> writer.raw().set("/a", value))
                .blockLast(SOON)
                .zxid();
        ensemble.restart(leader).block(SOON); // forces a checkpoint of all writes, and a new epoch

        ensemble.start(follower).block(SOON);

        await().atMost(SOON).until(() -> !last.isAfter(server(follower).status().applied()));
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(files(directory, "state-")).doesNotContainAnyElementsOf(oldState));
        assertThat(files(directory, "kept-state")).isEmpty();
    }

    private static List<String> files(Path directory, String prefix) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(prefix))
                    .toList();
        }
    }
}
