package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps three peers with a large tree under load, while all background work runs at short intervals, backups are read
 * slowly, and bits flip in the state files. No write may fail, and nothing may keep growing.
 */
class SoakRun {
    private static final int MINUTES = Integer.getInteger("soak.minutes", 30);
    private static final int ZNODES = Integer.getInteger("soak.znodes", 1_000_000);
    private static final long SEED = Long.getLong("soak.seed", 1);
    private static final int ZNODES_PER_DIRECTORY = 1_000;
    private static final int VALUE_BYTES = 100;

    /** Each step of the load has this many scattered sets, one set of a blob, and one znode that expires. */
    private static final int SETS_PER_STEP = 100;

    private static final Duration STEP = Duration.ofMillis(100);
    private static final int BLOBS = 100;
    private static final int BLOB_BYTES = 20_000;

    /** The log must be full within the first third of the run. Its default room grows with the tree, and would take most of the run to fill. */
    private static final long UNDO_BYTES_MAX = 128 << 20;

    private static final int SAMPLE_SECONDS = 10;
    private static final int SAMPLES_PER_DAMAGE = 15;

    /** Most single bits would land in free space. */
    private static final int BITS_PER_DAMAGE = 8;

    /** A few files come and go all the time, which matters for a figure as small as the number of open files. */
    private static final int JITTER = 5;

    private static final int BACKUP_BYTES_PER_STEP = 200_000;
    private static final String CONFIGURATION = """
            scrub: {interval: 10s, bytesPerSecond: 64MiB}
            store: {commitInterval: 2s}
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Integer> adminPorts = TestPorts.take(3);
    private final SplittableRandom random = new SplittableRandom(SEED);
    private final ScheduledExecutorService backupReader = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger backups = new AtomicInteger();
    private final AtomicInteger brokenBackups = new AtomicInteger();
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong slowestStepMillis = new AtomicLong();
    private ProcessEnsemble ensemble;
    private FluxkeeperClient client;

    private record Sample(
            long diskMegabytes, long heapMegabytes, long openFiles, long passes, long rewrites, long epoch) {}

    @AfterEach
    void stop() {
        backupReader.shutdownNow();
        ensemble.close();
        if (client != null) {
            client.close().block(SOON);
        }
        TestPorts.giveBack(adminPorts);
    }

    @Test
    void noWriteFailsAndNothingKeepsGrowing() throws Exception {
        System.out.println("-Dsoak.seed=" + SEED + ", in " + directory);
        start();
        client.admin().changeSettings(Map.of("undoBytesMax", UNDO_BYTES_MAX)).block(SOON);
        fill();
        List<Integer> logged =
                ensemble.peers.stream().map(peer -> peer.output().length()).toList();
        CompletableFuture<Void> load = load(random.split()).toFuture();
        var reading = backupReader.scheduleWithFixedDelay(this::readABackupSlowly, 0, 1, TimeUnit.SECONDS);

        List<List<Sample>> samples = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        int damages = 0;
        for (int round = 1; round <= MINUTES * 60 / SAMPLE_SECONDS; round++) {
            Thread.sleep(TimeUnit.SECONDS.toMillis(SAMPLE_SECONDS));
            assertThat(load).isNotDone();
            for (ServerProcess peer : ensemble.peers) {
                samples.get(peer.id - 1).add(sample(peer));
            }
            if (round % SAMPLES_PER_DAMAGE == SAMPLES_PER_DAMAGE / 2) {
                flipBits(ensemble.peers.get(damages++ % 3));
                samples.forEach(ofPeer -> System.out.println(ofPeer.get(ofPeer.size() - 1)));
            }
        }
        load.cancel(false);

        System.out.printf(
                "%d writes, the slowest after %d ms; %d damages; %d backups, and %d that broke off%n",
                steps.get() * (SETS_PER_STEP + 2),
                slowestStepMillis.get(),
                damages,
                backups.get(),
                brokenBackups.get());
        List<String> reasons = electionReasons(logged);
        reasons.forEach(System.out::println);
        assertThat(reasons)
                .as("a logged reason for each change of leader")
                .hasSizeGreaterThanOrEqualTo(leaderChanges(samples.get(0)));
        assertThat(reading.isDone()).as("the backup reader has failed").isFalse();
        assertThat(backups).hasPositiveValue();
        assertThat(samples).allSatisfy(SoakRun::checkPeer);
        assertThat(ensemble.peers).noneMatch(peer -> peer.output().contains("Restarting"));
    }

    /** The log lines after these offsets in which a peer says why it has left its leader or stepped down, in the order of their times. */
    private List<String> electionReasons(List<Integer> offsets) {
        return ensemble.peers.stream()
                .flatMap(peer ->
                        peer.output().substring(offsets.get(peer.id - 1)).lines())
                .filter(Pattern.compile("LOOKING, epoch \\d+: ").asPredicate())
                .sorted()
                .toList();
    }

    private static int leaderChanges(List<Sample> samples) {
        return (int) samples.stream().map(Sample::epoch).distinct().count() - 1;
    }

    private void start() throws IOException {
        Path file = Files.writeString(directory.resolve("peer.yaml"), CONFIGURATION);
        ensemble = ProcessEnsemble.prepared(directory, "--config", file.toString())
                .started(peer -> {
                    peer.heap("1g");
                    peer.withAllCompilers();
                    peer.withShippedOptions();
                    peer.with("--admin", "127.0.0.1:" + adminPorts.get(peer.id - 1));
                });
        ensemble.awaitServing();
        client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(ensemble.addresses())
                .connect()
                .block(SOON);
    }

    private void fill() {
        Flux.range(0, ZNODES / ZNODES_PER_DIRECTORY)
                .flatMap(
                        parent -> {
                            MultiBuilder children = client.multi();
                            for (int i = 0; i < ZNODES_PER_DIRECTORY; i++) {
                                children.create(
                                        path(parent * ZNODES_PER_DIRECTORY + i),
                                        new byte[VALUE_BYTES],
                                        CreateMode.PERSISTENT);
                            }
                            return client.at("/d" + parent).create("").then(children.run());
                        },
                        4)
                .blockLast(SOON);
    }

    private static String path(int znode) {
        return "/d" + znode / ZNODES_PER_DIRECTORY + "/n" + znode;
    }

    /** Ends only if a write fails. */
    private Mono<Void> load(SplittableRandom values) {
        return Flux.interval(STEP)
                .onBackpressureBuffer((int) Duration.ofMinutes(2).dividedBy(STEP))
                .map(step -> writes(step, values))
                .flatMap(writes -> Mono.when(writes).thenReturn(true).elapsed(), 16)
                .doOnNext(took -> {
                    steps.incrementAndGet();
                    slowestStepMillis.accumulateAndGet(took.getT1(), Math::max);
                })
                .then();
    }

    private List<Mono<?>> writes(long step, SplittableRandom values) {
        List<Mono<?>> writes = new ArrayList<>();
        synchronized (values) {
            for (int i = 0; i < SETS_PER_STEP; i++) {
                writes.add(client.at(path(values.nextInt(ZNODES))).set(bytes(VALUE_BYTES, values)));
            }
            writes.add(client.at("/blobs/" + values.nextInt(BLOBS)).put(bytes(BLOB_BYTES, values)));
        }
        writes.add(client.at("/expiring/" + step)
                .create("", spec -> spec.withParents().timeToLive(Duration.ofSeconds(5))));
        return writes;
    }

    private static byte[] bytes(int length, SplittableRandom values) {
        byte[] bytes = new byte[length];
        values.nextBytes(bytes);
        return bytes;
    }

    /** A backup breaks off if its peer replaces the state file meanwhile. */
    private void readABackupSlowly() {
        ServerProcess peer = ensemble.peers.get((backups.get() + brokenBackups.get()) % 3);
        try (InputStream backup = get(peer, "/backup")) {
            while (backup.readNBytes(BACKUP_BYTES_PER_STEP).length > 0) {
                Thread.sleep(STEP.toMillis());
            }
            backups.incrementAndGet();
        } catch (IOException broken) {
            System.out.println("a backup of peer " + peer.id + " broke off: " + broken);
            brokenBackups.incrementAndGet();
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private InputStream get(ServerProcess peer, String page) throws IOException {
        URLConnection request = URI.create("http://127.0.0.1:" + adminPorts.get(peer.id - 1) + page)
                .toURL()
                .openConnection();
        request.setReadTimeout((int) SOON.toMillis());
        request.setRequestProperty(
                "Authorization",
                "Bearer "
                        + Files.readString(peer.data().resolve("operator.token"))
                                .strip());
        return request.getInputStream();
    }

    private void flipBits(ServerProcess peer) throws IOException {
        Path state = list(peer.data()).stream()
                .filter(file -> file.getFileName().toString().startsWith("state-"))
                .findFirst()
                .orElseThrow();
        try (RandomAccessFile file = new RandomAccessFile(state.toFile(), "rw")) {
            for (int bit = 0; bit < BITS_PER_DAMAGE; bit++) {
                long position = random.nextLong(file.length());
                file.seek(position);
                int before = file.read();
                file.seek(position);
                file.write(before ^ 1 << random.nextInt(Byte.SIZE));
            }
        }
    }

    private Sample sample(ServerProcess peer) throws IOException {
        List<String> metrics;
        try (InputStream page = get(peer, "/metrics")) {
            metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
        return new Sample(
                list(peer.data()).stream()
                                .mapToLong(file -> file.toFile().length())
                                .sum()
                        >> 20,
                metric(metrics, "jvm_gc_live_data_size_bytes") >> 20,
                list(Path.of("/proc", Long.toString(peer.pid()), "fd")).size(),
                metric(metrics, "fluxkeeper_scrub_passes_total"),
                metric(metrics, "fluxkeeper_store_repaired_total"),
                metric(metrics, "fluxkeeper_epoch"));
    }

    private static long metric(List<String> metrics, String name) {
        String line = metrics.stream()
                .filter(each -> each.startsWith(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no metric " + name));
        return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    /** The first third of the run lets the files reach their working size. */
    private static void checkPeer(List<Sample> samples) {
        int third = samples.size() / 3;
        List<Sample> middle = samples.subList(third, 2 * third);
        List<Sample> last = samples.subList(2 * third, samples.size());
        checkLevel("MB on disk", middle, last, Sample::diskMegabytes);
        checkLevel("MB of live heap", middle, last, Sample::heapMegabytes);
        checkLevel("open files", middle, last, Sample::openFiles);
        Sample end = last.get(last.size() - 1);
        System.out.println("at the end: " + end + "; changes of leader: " + leaderChanges(samples));
        assertThat(end.passes()).as("scrubber passes").isGreaterThan(last.get(0).passes());
        assertThat(end.rewrites()).as("rewritten state files").isPositive();
    }

    /** Growth at a steady rate would raise the peak by half. */
    private static void checkLevel(String what, List<Sample> middle, List<Sample> last, ToLongFunction<Sample> figure) {
        long before = middle.stream().mapToLong(figure).max().orElseThrow();
        long after = last.stream().mapToLong(figure).max().orElseThrow();
        System.out.println(what + ": at most " + before + " in the second third, and " + after + " in the last");
        assertThat(after).as(what).isPositive().isLessThanOrEqualTo(before * 5 / 4 + JITTER);
    }
}
