package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.Stat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/**
 * Kills all three peers under pipelined sets, and prints the time until all serve again. Rounds alternate between this
 * build and the jar that {@code -Dupgrade.released} names. Run by {@code .ci/long restarts}.
 */
class RestartUnderLoad {
    private static final int ROUNDS = Integer.getInteger("restart.rounds", 1);
    private static final Duration LOAD = Duration.ofSeconds(Integer.getInteger("restart.seconds", 5));
    private static final int ZNODES = Integer.getInteger("restart.znodes", 10_000);
    private static final int VALUE_BYTES = 100;
    private static final int UNDER_WAY_MAX = 1_000;

    /** Startup replays the journal since the last checkpoint, so the kills are spread over one checkpoint interval. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(10);

    /** A short polling interval, because the client's usual backoff would distort the measurement. */
    private static final Duration ASKING_INTERVAL = Duration.ofMillis(50);

    private record Program(String name, Consumer<ServerProcess> setUp) {}

    private record Written(Stat stat, byte[] value) {
        Written newer(Written other) {
            return stat.version() > other.stat.version() ? this : other;
        }
    }

    @Test
    void allPeersServeAgainWithAllAcknowledgedWrites(@TempDir Path directory) throws IOException {
        List<Program> programs = new ArrayList<>(List.of(new Program("this build", ServerProcess::withShippedOptions)));
        if (System.getProperty("upgrade.released") != null) {
            assertThat(RollingUpgrade.RELEASED).as("the released server's jar").isRegularFile();
            programs.add(new Program("released", peer -> peer.runs(RollingUpgrade.RELEASED_PROGRAM)));
        }
        Map<String, List<Long>> millis = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            Duration load = LOAD.plus(COMMIT_INTERVAL.multipliedBy(round).dividedBy(ROUNDS));
            for (int turn = 0; turn < programs.size(); turn++) {
                Program program = programs.get((round + turn) % programs.size());
                long took = restartMillis(program, load, Files.createTempDirectory(directory, "round"));
                millis.computeIfAbsent(program.name, name -> new ArrayList<>()).add(took);
            }
        }
        millis.forEach(RestartUnderLoad::summarize);
    }

    private static long restartMillis(Program program, Duration load, Path directory) {
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory).started(program.setUp.andThen(peer -> {
            peer.heap("1g");
            peer.connectsBy(client -> client.retryDelay(ASKING_INTERVAL, ASKING_INTERVAL));
        }))) {
            ensemble.awaitServing();
            Map<String, Written> acknowledged = new ConcurrentHashMap<>();
            long sets = loadAndKill(ensemble, load, acknowledged);

            long start = System.nanoTime();
            ensemble.peers.forEach(ServerProcess::start);
            ensemble.awaitServing();
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);

            ensemble.peers.forEach(peer -> check(peer, acknowledged));
            System.out.printf(
                    "%s: all serve after %d ms; killed after %d sets in %d ms%n",
                    program.name, millis, sets, load.toMillis());
            return millis;
        }
    }

    /**
     * Uses no session, so that no retried write can mask a lost one.
     *
     * @return the number of acknowledged writes
     */
    private static long loadAndKill(ProcessEnsemble ensemble, Duration time, Map<String, Written> acknowledged) {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(ensemble.awaitLeader().clientAddress)
                .withoutSession()
                .connect()
                .block(SOON);
        Flux.range(0, ZNODES)
                .flatMap(i -> client.raw().create(pathOf(i), null), UNDER_WAY_MAX)
                .blockLast(SOON);
        AtomicLong sets = new AtomicLong();
        CompletableFuture<Void> load = Flux.range(0, Integer.MAX_VALUE)
                .flatMap(
                        i -> {
                            byte[] value =
                                    ByteBuffer.allocate(VALUE_BYTES).putInt(i).array();
                            return client.raw()
                                    .set(pathOf(i), value)
                                    .doOnNext(set -> acknowledged.merge(
                                            pathOf(i), new Written(set.stat(), value), Written::newer));
                        },
                        UNDER_WAY_MAX)
                .doOnNext(set -> sets.incrementAndGet())
                .then()
                .toFuture();
        long end = System.nanoTime() + time.toNanos();
        await().atMost(time.plus(SOON)).until(() -> System.nanoTime() - end >= 0 || load.isDone());
        assertThat(load).as("the load, before the kill").isNotDone();
        ensemble.peers.forEach(ServerProcess::kill);
        load.cancel(false);
        client.close().block(SOON);
        assertThat(acknowledged).isNotEmpty();
        return sets.get();
    }

    private static String pathOf(int write) {
        return "/z" + write % ZNODES;
    }

    /** A znode may be newer than acknowledged, if the kill prevented a write's response. */
    private static void check(ServerProcess peer, Map<String, Written> acknowledged) {
        FluxkeeperClient client = peer.connect();
        client.raw().sync().block(SOON);
        Flux.fromIterable(acknowledged.keySet())
                .flatMap(path -> client.raw().get(path).doOnNext(read -> {
                    Written last = acknowledged.get(path);
                    assertThat(read.stat().version())
                            .as("version of %s at peer %d", path, peer.id)
                            .isGreaterThanOrEqualTo(last.stat.version());
                    if (read.stat().version() == last.stat.version()) {
                        assertThat(read.data())
                                .as("%s at peer %d", path, peer.id)
                                .isEqualTo(last.value);
                    }
                }))
                .blockLast(SOON);
        client.close().block(SOON);
    }

    private static void summarize(String program, List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        int count = sorted.size();
        System.out.printf(
                "restart under load, %s, %s: median %d ms, from %d to %d ms, %d rounds%n",
                program,
                ProcessEnsemble.CONSENSUS,
                (sorted.get((count - 1) / 2) + sorted.get(count / 2)) / 2,
                sorted.get(0),
                sorted.get(count - 1),
                count);
    }
}
