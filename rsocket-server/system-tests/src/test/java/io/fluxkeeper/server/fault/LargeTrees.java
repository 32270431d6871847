package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.backup.Restoration;
import io.fluxkeeper.core.consensus.Algorithm;
import io.fluxkeeper.core.journal.DiskFiles;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.store.MvStateStores;
import io.fluxkeeper.core.tree.ClickHouseZnodes;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Trees that fill the heap, in real processes. Run by {@code .ci/long scale}. */
class LargeTrees {
    private static final String SMALL_HEAP = System.getProperty("scale.smallHeap", "512m");

    /** Twice as many as ZooKeeper 3.9.5 holds in 512 MiB. */
    private static final int ACCEPTED_MIN = Integer.getInteger("scale.acceptedMin", 1_813_000);

    private static final String HEAP = System.getProperty("scale.heap", "2g");
    private static final int ZNODES = Integer.getInteger("scale.znodes", 10_000_000);
    private static final int WRITES_A_SECOND = Integer.getInteger("scale.pace", 500);
    private static final int WRITES_MAX = 1_500_000;

    /** More megabytes than a leader keeps for a returning peer. */
    private static final int MISSED_WRITES = 300;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void aSmallHeapIsFilledAndStillServesScatteredWrites() throws IOException {
        String address = "127.0.0.1:" + TestPorts.take(1).get(0);
        Path data = directory.resolve("data");
        ServerProcess peer = ServerProcess.of(
                1,
                address,
                data,
                directory.resolve("output"),
                List.of("--id", "1", "--client", address, "--data", data.toString()));
        configure(peer, SMALL_HEAP);
        peer.start();
        try {
            awaitServing(peer);
            FluxkeeperClient client = connect(peer);
            assertThatThrownBy(() -> Flux.range(0, Integer.MAX_VALUE)
                            .concatMapIterable(ClickHouseZnodes::creates)
                            .buffer(500)
                            .concatMap(client.raw()::multi)
                            .blockLast(SOON))
                    .hasMessageStartingWith("TREE_FULL");
            long accepted = awaitServing(peer).znodes();
            Flux.range(0, (int) accepted / ClickHouseZnodes.PER_TABLE - 1)
                    .concatMapIterable(table -> ClickHouseZnodes.table(table).entrySet())
                    .filter(znode -> znode.getKey().hashCode() % 50 == 0)
                    .flatMap(znode -> client.raw().set(znode.getKey(), znode.getValue()))
                    .blockLast(SOON);
            client.close().block(SOON);

            System.out.printf("-Xmx%s accepts %,d znodes%n", SMALL_HEAP, accepted);
            printFootprint(peer);
            assertThat(accepted).isGreaterThanOrEqualTo(ACCEPTED_MIN);
        } finally {
            peer.kill();
        }
    }

    @Test
    void aLargeTreeStartsAndIsTransferredUnderWritesWithoutAnElection() throws Exception {
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory, "--found", "1,2")) {
            ensemble.peers.forEach(peer -> configure(peer, HEAP));
            Duration restore = restore(ensemble.peer(1));
            Duration start = start(ensemble.peer(1));
            ensemble.peer(2).start();
            awaitServing(ensemble.peer(2));
            ServerProcess leader = ensemble.awaitLeader();
            long epoch = awaitServing(leader).epoch();
            ServerProcess third = ensemble.peer(3);
            FluxkeeperClient client = connect(leader);
            client.raw().create(PacedWrites.TOP, null).block(SOON);

            try (PacedWrites writes = new PacedWrites(client, WRITES_A_SECOND, WRITES_MAX, 1)) {
                transferTo(third, "an empty peer", writes);
                third.kill();
                Flux.range(0, MISSED_WRITES)
                        .concatMap(i -> client.raw().set(PacedWrites.TOP, new byte[1_000_000]))
                        .blockLast(SOON);
                transferTo(third, "a peer with an older tree", writes);
            }
            client.close().block(SOON);

            assertThat(ensemble.peers)
                    .extracting(peer -> awaitServing(peer).epoch())
                    .containsOnly(epoch);
            await().until(() ->
                    awaitServing(third).znodes() == awaitServing(leader).znodes());
            printFootprint(third);
            assertThat(start)
                    .as("CPU time to read the tree, against that to write it")
                    .isLessThan(restore);
        }
    }

    /** Returns the CPU time of the restore. */
    private static Duration restore(ServerProcess peer) throws IOException {
        Duration before = cpuTimeOf(ProcessHandle.current().pid());
        DiskFiles files = new DiskFiles(peer.data());
        PeerId id = new PeerId(peer.id);
        Algorithm algorithm = ProcessEnsemble.CONSENSUS.equals("zab") ? Algorithm.ZAB : Algorithm.MULTI_PAXOS;
        long now = System.currentTimeMillis();
        new Restoration(files, new MvStateStores(files, id), new Restoration.Options(id, algorithm, now, 1))
                .run(new GeneratedBackup(ZNODES / ClickHouseZnodes.PER_TABLE, now), true);
        Duration cpu = cpuTimeOf(ProcessHandle.current().pid()).minus(before);
        System.out.printf("the restore takes %,d ms of CPU time%n", cpu.toMillis());
        return cpu;
    }

    private static Duration cpuTimeOf(long pid) {
        return ProcessHandle.of(pid)
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
    }

    /** Returns the CPU time until the peer responds. */
    private static Duration start(ServerProcess peer) throws IOException {
        peer.start();
        long znodes = awaitStatus(peer, status -> true).znodes();
        Duration cpu = cpuTimeOf(peer.pid());
        System.out.printf("-Xmx%s starts with %,d znodes in %,d ms of CPU time%n", HEAP, znodes, cpu.toMillis());
        printFootprint(peer);
        return cpu;
    }

    private static void transferTo(ServerProcess peer, String description, PacedWrites writes) {
        int before = writes.acknowledged();
        long start = System.nanoTime();
        peer.start();
        assertThat(awaitServing(peer).znodes()).isGreaterThan(ZNODES);
        System.out.printf(
                "%s serves after %d s and %,d writes%n",
                description, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start), writes.acknowledged() - before);
        assertThat(peer.outputSinceStart()).containsOnlyOnce(" by SNAP of ");
    }

    /** Forces a full collection, which may cause an election. */
    private static void printFootprint(ServerProcess peer) throws IOException {
        long znodes = awaitStatus(peer, status -> true).znodes();
        String histogram = Launcher.command(
                        List.of(Launcher.jdkTool("jcmd").toString(), Long.toString(peer.pid()), "GC.class_histogram"))
                .outputTo(peer.data().resolveSibling("histogram-" + peer.id))
                .run(SOON)
                .output()
                .strip();
        long heap = Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
        try (Stream<Path> files = Files.list(peer.data())) {
            long disk = files.filter(file -> file.toString().endsWith(".mv"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
            System.out.printf(
                    "peer %d: %,d MiB of live heap; per znode, %d bytes of heap and %d of state file%n",
                    peer.id, heap >> 20, heap / znodes, disk / znodes);
        }
    }

    private static void configure(ServerProcess peer, String heap) {
        peer.heap(heap);
        peer.withAllCompilers();
        peer.withShippedOptions();
        peer.classesBy(List.of());
    }

    private static FluxkeeperClient connect(ServerProcess peer) {
        return FluxkeeperClient.builder()
                .singleSession()
                .addresses(peer.clientAddress)
                .sessionTimeout(Duration.ofMinutes(1))
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
    }

    private static ServerReply.Status awaitServing(ServerProcess peer) {
        return awaitStatus(peer, ServerReply.Status::serving);
    }

    private static ServerReply.Status awaitStatus(ServerProcess peer, Predicate<ServerReply.Status> wanted) {
        return await().pollInterval(Duration.ofMillis(500))
                .until(() -> peer.status().filter(wanted), status -> status.isPresent() || !peer.isAlive())
                .orElseThrow(() -> new AssertionError("peer " + peer.id + " has exited:\n" + peer.outputSinceStart()));
    }
}
