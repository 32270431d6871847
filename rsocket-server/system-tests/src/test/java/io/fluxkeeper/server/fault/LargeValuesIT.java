package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NotFreshEnoughException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Tests blobs with real processes. {@code .ci/long values} runs it at full size. */
@Tag("slow")
class LargeValuesIT {
    private static final int VALUE_BYTES = 100_000;
    private static final int WRITERS = 8;
    private static final int WRITES_A_ROUND = 400;

    /** Late enough that the killed peer needs no snapshot and recovers from its own files. */
    private static final int KILLED_AT = 375;

    /** The maximum number of retries of a read at a peer that has no leader. */
    private static final int READ_RETRIES_MAX = 20;

    @TempDir
    Path directory;

    /** Returns a distinct value for each znode and version. */
    private static byte[] value(int znode, int version, int bytes) {
        byte[] value = new byte[bytes];
        new SplittableRandom((long) znode << 32 | version).nextBytes(value);
        return value;
    }

    private static Mono<ServerReply.Data> check(FluxkeeperClient client, int znode, int version) {
        return check(client, znode, version, Freshness.local());
    }

    private static Mono<ServerReply.Data> check(FluxkeeperClient client, int znode, int version, Freshness freshness) {
        return client.raw().get("/v" + znode, freshness).doOnNext(read -> {
            assertThat(read.stat().version()).as("version of /v%d", znode).isEqualTo(version);
            assertThat(Arrays.mismatch(read.data(), value(znode, version, VALUE_BYTES)))
                    .as("first wrong byte of /v%d", znode)
                    .isEqualTo(-1);
        });
    }

    private static FluxkeeperClient connect(String... addresses) {
        return FluxkeeperClient.builder()
                .singleSession()
                .addresses(addresses)
                .sessionTimeout(Duration.ofSeconds(60))
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
    }

    private static void create(FluxkeeperClient client, int znodes) {
        Flux.range(0, znodes)
                .flatMap(i -> client.raw().create("/v" + i, value(i, 0, VALUE_BYTES)), WRITERS)
                .blockLast(SOON);
    }

    private static void checkAll(ServerProcess peer, int[] versions) {
        FluxkeeperClient client = connect(peer.clientAddress);
        Flux.range(0, versions.length)
                .flatMap(i -> check(client, i, versions[i]), WRITERS)
                .blockLast(SOON);
        client.close().block(SOON);
    }

    private static List<Path> valueFiles(ServerProcess peer) throws IOException {
        try (Stream<Path> files = Files.list(peer.data())) {
            return files.filter(file -> file.getFileName().toString().startsWith("values-"))
                    .sorted()
                    .toList();
        }
    }

    /** One peer repairs a value that is damaged while it runs. Then it loses its disk, and copies the whole tree. */
    @Test
    void aTreeLargerThanTheHeapIsServedAndHealed() throws IOException {
        int[] versions = new int[Integer.getInteger("values.megabytes", 200) * (1_000_000 / VALUE_BYTES)];
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory).started(peer -> {
            peer.withShippedOptions();
            peer.heap(System.getProperty("values.heap", "128m"));
        })) {
            ensemble.awaitServing();
            FluxkeeperClient client = connect(ensemble.addresses());
            create(client, versions.length);
            client.close().block(SOON);
            ServerProcess follower = ensemble.peer(ensemble.awaitLeader().id == 1 ? 2 : 1);
            follower.kill();
            follower.start();
            ensemble.awaitServing(follower);
            checkAll(follower, versions);

            try (FileChannel file = FileChannel.open(valueFiles(follower).get(0), StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(4_096), file.size() / 2);
            }
            checkAll(follower, versions);
            await().untilAsserted(() -> assertThat(follower.outputSinceStart()).contains("Repaired"));

            follower.kill();
            Files.move(follower.data(), directory.resolve("replaced-disk"));
            follower.start();
            await().until(() -> follower.outputSinceStart().contains(" by SNAP of ") || !follower.isAlive());
            ensemble.awaitServing(follower);
            assertThat(follower.outputSinceStart()).contains(" by SNAP of ");
            checkAll(follower, versions);
        }
    }

    /** Most writes go to a few znodes, so each segment ends up mostly garbage and compaction moves its live blobs. */
    @Test
    @Tag("long")
    void everyReadIsTheNewestValueWhileValuesMoveAndPeersAreKilled() throws IOException {
        int[] versions = new int[100 * WRITERS];
        try (ProcessEnsemble ensemble =
                ProcessEnsemble.prepared(directory).started(ServerProcess::withShippedOptions)) {
            ensemble.awaitServing();
            FluxkeeperClient client = connect(ensemble.addresses());
            create(client, versions.length);
            List<FluxkeeperClient> readers = ensemble.peers.stream()
                    .map(peer -> connect(peer.clientAddress))
                    .toList();
            Set<Path> moved = new HashSet<>();
            for (int round = 0; round < Integer.getInteger("values.kills", 6); round++) {
                long seed = (long) round * WRITERS;
                AtomicInteger done = new AtomicInteger();
                CompletableFuture<Void> load = Flux.range(0, WRITERS)
                        .flatMap(writer ->
                                writeAndRead(client, readers, writer, versions, new SplittableRandom(seed + writer)))
                        .doOnNext(read -> done.incrementAndGet())
                        .then()
                        .toFuture();
                await().until(() -> done.get() > KILLED_AT * WRITERS || load.isDone());
                ServerProcess victim = round % 2 == 0 ? ensemble.awaitLeader() : ensemble.peer(1 + round % 3);
                victim.kill();
                for (Path file : victim.output().contains(" by SNAP of ") ? List.<Path>of() : valueFiles(victim)) {
                    if (isOfValuesAlone(file)) {
                        moved.add(file);
                    }
                }
                victim.start();
                load.join();
                ensemble.awaitServing();
            }
            client.close().block(SOON);
            readers.forEach(reader -> reader.close().block(SOON));
            ensemble.peers.forEach(peer -> checkAll(peer, versions));
            System.out.println(Arrays.stream(versions).sum() + " writes and twice as many reads; " + moved.size()
                    + " files of moved values");
            assertThat(moved).as("files that the cleaner wrote").isNotEmpty();
        }
    }

    private static boolean isOfValuesAlone(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(4), StandardCharsets.US_ASCII).equals("FKVV");
        }
    }

    /** Each writer owns its znodes, so it knows their contents. It reads one itself and one through another session. */
    private static Flux<ServerReply.Data> writeAndRead(
            FluxkeeperClient client,
            List<FluxkeeperClient> readers,
            int writer,
            int[] versions,
            SplittableRandom random) {
        int own = versions.length / WRITERS;
        return Flux.range(0, WRITES_A_ROUND).concatMap(i -> {
            int written = writer * own + (random.nextInt(20) == 0 ? random.nextInt(own) : 0);
            int read = writer * own + random.nextInt(own);
            int elsewhere = random.nextBoolean() ? written : writer * own + random.nextInt(own);
            FluxkeeperClient reader = readers.get(i % readers.size());
            int version = ++versions[written];
            return client.raw()
                    .set("/v" + written, value(written, version, VALUE_BYTES), version - 1, false)
                    .then(check(reader, elsewhere, versions[elsewhere], Freshness.linearizable())
                            .retryWhen(Retry.max(READ_RETRIES_MAX).filter(NotFreshEnoughException.class::isInstance)))
                    .then(check(client, read, versions[read]));
        });
    }

    @Test
    void maximumValueSizeIsConfiguredPerPort() throws Exception {
        Path limits = Files.writeString(
                directory.resolve("limits.yaml"),
                // On a busy machine, an entry of this size must not cause an election, which would cut the ZooKeeper
                // client off.
                "{limits: {requestBytesMax: 11MiB}, zookeeper: {requestBytesMax: 50MiB}, replica: {readWait: 1m},"
                        + " timing: {syncTicks: 1200, initTicks: 1200, diskStallTicks: 1200}}");
        List<Integer> ports = TestPorts.take(3);
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory, "--config", limits.toString())) {
            ensemble.peer(1).start();
            assertThat(ensemble.peer(1).exitCode()).isEqualTo(2);
            assertThat(ensemble.peer(1).output()).contains("zookeeper.requestBytesMax", "a heap of more than 800 MiB");
            ensemble.started(peer -> {
                        peer.withShippedOptions();
                        peer.heap("1g");
                        peer.with("--zookeeper-port", ports.get(peer.id - 1).toString());
                    })
                    .awaitServing();
            int follower = ensemble.awaitLeader().id == 1 ? 2 : 1;
            FluxkeeperClient client = connect(ensemble.peer(follower % 3 + 1).clientAddress);
            byte[] large = value(1, 0, 10_000_000);
            byte[] huge = value(1, 1, 50_000_000);
            client.raw().create("/large", large).block(SOON);
            Flux<byte[]> observed = client.observe(ObserveSpec.znode("/large").includingData())
                    .ofType(TreeEvent.OfZnode.class)
                    .map(TreeEvent.OfZnode::data);
            assertThat(Arrays.mismatch(observed.blockFirst(SOON), large)).isEqualTo(-1);

            // The build sets jute.maxbuffer, because ZooKeeper's client reads it only once per process.

            try (ZooKeeper other = new ZooKeeper("127.0.0.1:" + ports.get(follower - 1), 40_000, event -> {})) {
                other.setData("/large", huge, 0);
                assertThat(Arrays.mismatch(other.getData("/large", false, null), huge))
                        .isEqualTo(-1);
            }

            assertThat(Arrays.mismatch(
                            client.raw()
                                    .sync()
                                    .then(client.raw().get("/large"))
                                    .block(SOON)
                                    .data(),
                            huge))
                    .isEqualTo(-1);
            assertThatThrownBy(() -> observed.blockFirst(SOON))
                    .hasMessageContaining("watch without data, and read the data separately");
            client.close().block(SOON);
        } finally {
            TestPorts.giveBack(ports);
        }
    }
}
