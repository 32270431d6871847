package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.core.protocol.ServerReply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/** Eight clients that write continuously, and the final checks on their writes. */
final class Writers {
    private static final int COUNT = 8;

    private final List<Writer> writers = new ArrayList<>();

    private Writers() {}

    static Writers started(ProcessEnsemble ensemble) {
        return started(ensemble.addresses());
    }

    static Writers started(String... addresses) {
        FluxkeeperClient setUp = FluxkeeperClient.builder()
                .singleSession()
                .addresses(addresses)
                .connect()
                .block(SOON); // the session makes it exactly-once
        setUp.raw().create("/load", null).block(SOON);
        setUp.close().block(SOON);
        Writers all = new Writers();
        for (int i = 0; i < COUNT; i++) {
            all.writers.add(new Writer(i, addresses));
        }
        all.writers.forEach(Writer::start);
        return all;
    }

    long acknowledged() {
        return writers.stream().mapToLong(Writer::acknowledged).sum();
    }

    /** Returns the longest time that any client waited for a response since the last call, in milliseconds. */
    long takeLongestGapMillis() {
        return writers.stream().mapToLong(Writer::takeLongestGapMillis).max().orElseThrow();
    }

    void awaitProgress(int each) {
        long[] goals = writers.stream().mapToLong(w -> w.acknowledged() + each).toArray();
        Awaitility.await("every client gets answers")
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    for (int i = 0; i < goals.length; i++) {
                        assertThat(writers.get(i).errors).isEmpty();
                        if (writers.get(i).acknowledged() < goals[i]) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    /** Suspends the load, which would otherwise occupy every processor during a long wait. */
    void pauseDuring(Runnable wait) {
        stop();
        wait.run();
        writers.forEach(Writer::start);
    }

    private void stop() {
        writers.forEach(Writer::stop);
        Awaitility.await("every write is answered")
                .atMost(SOON)
                .until(() -> writers.stream().allMatch(Writer::isIdle));
    }

    /**
     * Stops the load. Checks that no client failed or lost its session, and that every peer applied each acknowledged
     * write exactly once.
     */
    void stopAndCheck(ProcessEnsemble ensemble) {
        stopAndCheck(ensemble.peers);
    }

    /** @param peers the peers that must have all writes */
    void stopAndCheck(List<ServerProcess> peers) {
        stop();
        for (Writer writer : writers) {
            assertThat(writer.errors).isEmpty();
            assertThat(writer.states).doesNotHaveAnyElementsOfTypes(SessionState.Expired.class);
        }
        checkTrees(peers);
    }

    /** Checks each peer separately for every acknowledged write, applied once, and that all trees are equal. */
    private void checkTrees(List<ServerProcess> peers) {
        List<TreeMap<String, String>> trees = new ArrayList<>();
        for (ServerProcess peer : peers) {
            FluxkeeperClient client = peer.connect();
            client.raw().sync().block(SOON);
            TreeMap<String, String> tree = new TreeMap<>();
            collect(client, "/load", tree);
            trees.add(tree);
            for (Writer writer : writers) {
                ServerReply.Data data = client.raw().get(writer.path).block(SOON);
                assertThat((long) data.stat().version()).as(writer.path).isEqualTo(writer.acknowledged());
                assertThat(new String(data.data(), StandardCharsets.US_ASCII))
                        .isEqualTo(writer.acknowledged() + Writer.PADDING);
            }
            client.close().block(SOON);
        }
        assertThat(trees).allSatisfy(tree -> assertThat(tree).isEqualTo(trees.get(0)));
        assertThat(trees.get(0)).hasSize(1 + 2 * writers.size());
    }

    private static void collect(FluxkeeperClient client, String path, TreeMap<String, String> tree) {
        ServerReply.Data data = client.raw().get(path).block(SOON);
        tree.put(
                path,
                data.stat() + " "
                        + (data.data() == null ? "null" : new String(data.data(), StandardCharsets.US_ASCII)));
        for (String name : client.raw().children(path).block(SOON).names()) {
            collect(client, path + "/" + name, tree);
        }
    }

    void close() {
        writers.forEach(writer -> writer.client.close().block(SOON));
    }
}
