package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;
import reactor.util.retry.Retry;

/** A packaged server with a tree that would outgrow its heap. */
@Tag("slow")
class HeapExhaustedIT {
    private static final int HEAP_MIB = 128;
    /** The minimum heap for a peer in an ensemble. */
    private static final int LARGE_HEAP_MIB = 256;

    /** The largest value that is kept on the heap. */
    private static final int VALUE_BYTES = BlobRef.LENGTH_MIN - 1;

    private static final int ZNODES_A_WRITE = 200;
    /** G1 gives each array of this size its own region, and a slightly larger array two regions. */
    private static final int LARGE_VALUE_BYTES = 1_000_000;

    private static final int WRITES_MAX = 2 * (HEAP_MIB << 20) / VALUE_BYTES / ZNODES_A_WRITE;
    /** More than the writes that were admitted beyond the limit before the tree's size was updated. */
    private static final int DELETED = 16;

    private static final int LARGE_WRITES = 200;
    private static final int LARGE_ZNODES = 30;
    /** Just below the number of writes at which a leader sends a snapshot instead. */
    private static final int LARGE_WRITES_OF_DIFF = 28;

    @TempDir
    Path directory;

    @Test
    void treeSizeLimitRejectsWritesUntilZnodesAreDeleted() throws Exception {
        outlives(HEAP_MIB, client -> {
            StepVerifier.create(fill(client).then())
                    .expectErrorSatisfies(full -> assertThat(full)
                            .isInstanceOf(RefusedException.class)
                            .hasMessageStartingWith(
                                    "TREE_FULL: The tree has no room for this write: the tree already takes ")
                            .hasMessageContaining(" bytes of heap (replica.treeBytesMax)")
                            .hasMessageEndingWith("Delete znodes, or raise that limit or the heap at every peer"))
                    .verify(SOON);

            client.raw().set("/fill-0", new byte[VALUE_BYTES]).block(SOON);
            Flux.range(0, DELETED * ZNODES_A_WRITE)
                    .flatMap(i -> client.raw().delete("/fill-" + i))
                    .blockLast(SOON);
            client.raw().create("/again", new byte[VALUE_BYTES]).block(SOON);
        });
    }

    /** Each write has several copies on the heap, in flight and retained. All of them must be bounded. */
    @Test
    @Tag("long")
    void repeatedLargeWritesToAFullTreeDoNotExhaustTheHeap() throws Exception {
        outlives(LARGE_HEAP_MIB, client -> {
            fillUp(client);

            setLargeValues(LARGE_WRITES, client);
        });
    }

    /** With a full tree, the heap must still have room to catch up, by transactions or by a snapshot. */
    @Test
    void peerThatMissedManyLargeWritesCatchesUpByDiffOrSnapshot() {
        try (ProcessEnsemble ensemble = ProcessEnsemble.of("zab", directory)) {
            ensemble.awaitServing();
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(ensemble.addresses())
                    .connect()
                    .block(SOON);
            fillUp(client);
            ServerProcess leader = ensemble.awaitLeader();
            ServerProcess away = ensemble.peer(leader.id == 1 ? 2 : 1);

            assertThat(awayFor(LARGE_WRITES_OF_DIFF, away, ensemble, client))
                    .containsPattern("by DIFF from \\d+:\\d+, 2\\d entries");
            assertThat(awayFor(2 * LARGE_WRITES_OF_DIFF, away, ensemble, client))
                    .contains(" by SNAP of ", "Loading the received snapshot");
            client.close().block(SOON);
        }
    }

    /** @return the peer's log output after it returns */
    private static String awayFor(int writes, ServerProcess away, ProcessEnsemble ensemble, FluxkeeperClient client) {
        away.kill();
        setLargeValues(writes, client);
        away.start();
        ensemble.awaitServing(away);
        return away.outputSinceStart();
    }

    /** Asserts that a peer with the given heap survives the load. */
    private void outlives(int heapMib, Consumer<FluxkeeperClient> load) {
        String address = "127.0.0.1:" + TestPorts.take(1).get(0);
        try (ChildProcess peer = start(heapMib, address, directory.resolve("output"))) {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .singleSession()
                    .addresses(address)
                    .connect()
                    .block(SOON);
            load.accept(client);
            client.close().block(SOON);
            assertThat(peer.isAlive()).isTrue();
        }
    }

    private static Flux<ServerReply.MultiDone> fill(FluxkeeperClient client) {
        return creates().flatMap(client.raw()::multi, 4);
    }

    private static Flux<List<Operation>> creates() {
        return Flux.range(0, WRITES_MAX * ZNODES_A_WRITE)
                .<Operation>map(
                        i -> new Operation.Create("/fill-" + i, new byte[VALUE_BYTES], CreateMode.PERSISTENT, null))
                .buffer(ZNODES_A_WRITE);
    }

    /** Fills the tree. Large values can still replace small ones afterwards. */
    private static void fillUp(FluxkeeperClient client) {
        fill(client).onErrorComplete(RefusedException.class).blockLast(SOON);
    }

    private static void setLargeValues(int writes, FluxkeeperClient client) {
        Flux.range(0, writes)
                .flatMap(i -> client.raw().set("/fill-" + i % LARGE_ZNODES, new byte[LARGE_VALUE_BYTES]), 4)
                .blockLast(SOON);
    }

    /** A process that survived would keep its sockets and its role in the ensemble. */
    @Test
    void peerWithAnExhaustedHeapExitsWithAReason() throws Exception {
        Path output = directory.resolve("output");
        Path unbounded = Files.writeString(directory.resolve("fluxkeeper.yaml"), "replica: {treeBytesMax: 0}");
        String address = "127.0.0.1:" + TestPorts.take(1).get(0);
        try (ChildProcess peer = start(HEAP_MIB, address, output, "--config", unbounded.toString())) {
            FluxkeeperClient client = FluxkeeperClient.builder()
                    .addresses(address)
                    .withoutSession()
                    .connect()
                    .block(SOON);
            // A nearly full heap causes pauses in which writes fail, so the load must outlast errors.
            Disposable load = creates()
                    .flatMap(
                            write -> client.raw()
                                    .multi(write)
                                    .retryWhen(Retry.fixedDelay(1, Duration.ofSeconds(1)))
                                    .doOnError(failure -> System.err.println("a write failed: " + failure))
                                    .onErrorComplete(),
                            4)
                    .subscribe();

            int code = peer.awaitExit(SOON);
            load.dispose();
            client.close().onErrorComplete().block(SOON);
            assertThat(code).isEqualTo(70);
        }

        assertThat(Files.readString(output))
                .contains(
                        "fluxkeeper: the peer has stopped: the heap is exhausted; increase -Xmx, or store less data\n");
    }

    /** Unlike {@link ServerProcess}, leaves the choice of the collector to the JVM. */
    private ChildProcess start(int heapMib, String address, Path output, String... more) {
        return Launcher.java("-Xmx" + heapMib + "m", "-XX:TieredStopAtLevel=1", ArchivedClasses.options())
                .jar(ServerProcess.JAR, "--client", address, "--data", directory.resolve("data"), List.of(more))
                .outputTo(output)
                .start();
    }
}
