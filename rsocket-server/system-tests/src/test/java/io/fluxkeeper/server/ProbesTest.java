package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.server.admin.HealthState;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Probes real peers the way Kubernetes does. For a longer run, use {@code -Dprobes.elections=500}. */
@Tag("slow")
class ProbesTest {
    private static final int ELECTIONS = Integer.getInteger("probes.elections", 20);

    /** The shortest period that Kubernetes allows. Our manifests probe less often. */
    private static final Duration PERIOD = Duration.ofSeconds(1);

    /** The timeout of our manifests. {@link #FAILURES_MAX} also matches them, and is the Kubernetes default. */
    private static final Duration PROMISED_ANSWER = Duration.ofSeconds(5);

    private static final int FAILURES_MAX = 3;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static HttpResponse<String> ask(FluxkeeperServer server, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("http://" + server.adminAddress().orElseThrow() + path);
        return HTTP.send(
                HttpRequest.newBuilder(uri).timeout(PROMISED_ANSWER).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Models how Kubernetes evaluates the probe results of one process. */
    private static final class Container {
        private final FluxkeeperServer server;
        private int dead;
        private int unready;
        private boolean serves;

        Container(FluxkeeperServer server) {
            this.server = server;
        }

        private static boolean isOk(FluxkeeperServer server, String path) throws InterruptedException {
            try {
                return ask(server, path).statusCode() == 200;
            } catch (IOException noAnswer) {
                return false;
            }
        }

        void probe() throws InterruptedException {
            dead = isOk(server, "/livez") ? 0 : dead + 1;
            unready = isOk(server, "/readyz") ? 0 : unready + 1;
            serves = unready == 0 || serves && unready < FAILURES_MAX;
        }
    }

    /** Probes all running peers periodically. */
    private static final class Kubelet implements AutoCloseable {
        private final EmbeddedEnsemble ensemble;
        private final TreeMap<PeerId, Container> containers = new TreeMap<>();
        private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        final List<String> wrong = new CopyOnWriteArrayList<>();
        final AtomicInteger rounds = new AtomicInteger();

        Kubelet(EmbeddedEnsemble ensemble) {
            this.ensemble = ensemble;
            Future<?> _ = timer.scheduleAtFixedRate(this::probeAll, 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        }

        private void probeAll() {
            try {
                for (PeerId id : ensemble.peers()) {
                    ensemble.peer(id).ifPresentOrElse(server -> probe(id, server), () -> containers.remove(id));
                }
                if (containers.values().stream().noneMatch(container -> container.serves)) {
                    wrong.add("round " + rounds + ": nobody is in service");
                }
                rounds.incrementAndGet();
            } catch (RuntimeException failed) {
                wrong.add(failed.toString());
            }
        }

        private void probe(PeerId id, FluxkeeperServer server) {
            Container container = containers.get(id);
            if (container == null || container.server != server) {
                container = new Container(server);
                containers.put(id, container);
            }
            try {
                container.probe();
            } catch (InterruptedException over) {
                Thread.currentThread().interrupt();
            }
            if (container.dead >= FAILURES_MAX && ensemble.peer(id).isPresent()) {
                wrong.add("round " + rounds + ": peer " + id + " is restarted");
            }
        }

        @Override
        public void close() throws InterruptedException {
            timer.shutdown();
            assertThat(timer.awaitTermination(SOON.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
        }
    }

    @Test
    void electionsFailNoLivenessProbeAndLeaveAPeerReady() throws Exception {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        3,
                        builder -> builder.set(ConfigKey.ADMIN, "127.0.0.1:0").set(ConfigKey.TICK_TIME, "20ms"))
                .block(SOON);
        try {
            ensemble.ready().block(SOON);
            try (Kubelet kubelet = new Kubelet(ensemble)) {
                for (int election = 1; election <= ELECTIONS; election++) {
                    await().until(() -> ensemble.leader().isPresent());
                    PeerId leader = ensemble.leader().orElseThrow();
                    ensemble.kill(leader).block(SOON);
                    await().until(() ->
                            ensemble.leader().filter(id -> !id.equals(leader)).isPresent());
                    ensemble.start(leader).block(SOON);
                    ensemble.ready().block(SOON);
                }
                int rounds = kubelet.rounds.get();
                await().until(() -> kubelet.rounds.get() > rounds + 1);
                assertThat(kubelet.wrong).isEmpty();
            }
        } finally {
            ensemble.close().block(SOON);
        }
    }

    @Test
    void stuckReplicaIsDetectedWithinTheTimeout() throws Exception {
        StallingComponents parts = new StallingComponents(new HealthState(Duration.ofSeconds(2)));
        FluxkeeperServer server = FluxkeeperServer.builder()
                .parts(() -> parts)
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.REPLICA_THREAD, "own")
                .start()
                .block(SOON);
        CountDownLatch goesOn = new CountDownLatch(1);
        try {
            server.ready().block(SOON);
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(server.clientAddress().toString())
                    .connect()
                    .block(SOON);
            assertThat(ask(server, "/livez").statusCode()).isEqualTo(200);

            parts.beforeRequest = () -> awaitUninterrupted(goesOn);
            client.raw().get("/").subscribe(data -> {}, failed -> {});

            await().until(() -> ask(server, "/livez").statusCode() == 503);
            assertThat(ask(server, "/livez").body()).contains("the replica has made no progress for ");
            assertThat(ask(server, "/readyz").statusCode()).isEqualTo(503);

            parts.beforeRequest = () -> {};
            goesOn.countDown();
            await().until(() -> ask(server, "/livez").statusCode() == 200);
            client.close().block(SOON);
        } finally {
            goesOn.countDown();
            server.stop().block(SOON);
        }
    }

    @Test
    void aFollowerWithAHungDiskIsNotReadyAndSaysWhy() throws Exception {
        List<StallingComponents> parts = new CopyOnWriteArrayList<>(); // the first three are in id order
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3, peer -> {
                    StallingComponents own = new StallingComponents(new HealthState());
                    parts.add(own);
                    peer.parts(() -> own).set(ConfigKey.ADMIN, "127.0.0.1:0");
                })
                .block(SOON);
        CountDownLatch diskRecovers = new CountDownLatch(1);
        try {
            ensemble.ready().block(SOON);
            PeerId leader = await().until(() -> ensemble.leader().orElse(null), found -> found != null);
            PeerId id = new PeerId(leader.value() == 1 ? 2 : 1);
            FluxkeeperServer follower = ensemble.peer(id).orElseThrow();
            parts.get(id.value() - 1).beforeAppend = () -> awaitUninterrupted(diskRecovers);
            String address = ensemble.peer(leader).orElseThrow().clientAddress().toString();
            FluxkeeperClient.builder().addresses(address).open().close(); // a session is a write

            await().untilAsserted(() ->
                    assertThat(ask(follower, "/readyz").body()).contains("Disk stalled: a journal write"));
            assertThat(ask(follower, "/readyz").statusCode()).isEqualTo(503);

            diskRecovers.countDown();
            await().until(() -> ask(follower, "/readyz").statusCode() == 200);
        } finally {
            diskRecovers.countDown();
            ensemble.close().block(SOON);
        }
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException nobodyInterruptsIt) {
            throw new AssertionError(nobodyInterruptsIt);
        }
    }

    @Test
    void aPeerWithoutRoomForASessionIsNotReady() throws Exception {
        FluxkeeperServer server = FluxkeeperServer.builder()
                .set(ConfigKey.ADMIN, "127.0.0.1:0")
                .set(ConfigKey.FREE_BYTES_MIN, "100000000GiB")
                .start()
                .block(SOON);
        try {
            server.ready().block(SOON);

            await().untilAsserted(() -> assertThat(ask(server, "/readyz").body())
                    .contains("\"ok\":false", "cannot open sessions", "half of journal.freeBytesMin"));
            assertThat(ask(server, "/livez").statusCode()).isEqualTo(200);
        } finally {
            server.stop().block(SOON);
        }
    }
}
