package io.fluxkeeper.server.streams;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Wipes a service, or restores it from a copy, while clients with and without sessions have a hundred watches and
 * caches open. None may silently keep stale state: each must converge on the current state, or fail with an error that
 * explains what happened.
 */
@Tag("slow")
class DivergedHistoryIT {
    private static final int OF_EACH_KIND = 25;
    private static final int LOST = 26;

    @TempDir
    private Path directory;

    private final List<Integer> ports = TestPorts.take(1);
    private final List<FluxkeeperClient> clients = new ArrayList<>();
    private final List<ZnodeCache> caches = new ArrayList<>();

    /** The last data that each watch saw, by watch number, and the error that terminated it. */
    private final Map<Integer, String> told = new ConcurrentHashMap<>();

    private final Map<Integer, Throwable> ended = new ConcurrentHashMap<>();
    private @Nullable FluxkeeperServer server;

    @AfterEach
    void stopAll() {
        clients.forEach(client -> client.close().block(SOON));
        stop();
        TestPorts.giveBack(ports);
    }

    private void start() {
        server = FluxkeeperServer.builder()
                .client("127.0.0.1", ports.get(0))
                .dataDirectory(directory.resolve("data"))
                .start()
                .block(SOON);
        server.ready().block(SOON);
    }

    private void stop() {
        if (server != null) {
            server.stop().block(SOON);
            server = null;
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Files.copy(each, to.resolve(from.relativize(each).toString()));
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            all.sorted(Comparator.reverseOrder()).forEach(each -> {
                try {
                    Files.delete(each);
                } catch (IOException cannot) {
                    throw new UncheckedIOException(cannot);
                }
            });
        }
    }

    private FluxkeeperClientBuilder builder() {
        return FluxkeeperClient.builder().addresses("127.0.0.1:" + ports.get(0)).sessionTimeout(Duration.ofSeconds(30));
    }

    private void watchAndObserve(FluxkeeperClient client) {
        clients.add(client);
        for (int i = 0; i < OF_EACH_KIND; i++) {
            int number = (clients.size() - 1) * OF_EACH_KIND + i;
            client.watch(WatchSpec.subtree("/a").includingData())
                    .subscribe(
                            event -> told.put(number, event.zxid().toString()), failure -> ended.put(number, failure));
            caches.add(client.cache(ObserveSpec.subtree("/a").includingData()));
        }
    }

    /** Uses a new client, which has seen only the service's current history. */
    private String write(String prefix, int count) {
        FluxkeeperClient writer = builder().connect().block(SOON);
        writer.raw()
                .create("/a", null)
                .onErrorComplete(NodeExistsException.class::isInstance)
                .block(SOON);
        String last = "";
        for (int i = 0; i < count; i++) {
            last = writer.raw()
                    .create("/a/" + prefix + i, null)
                    .block(SOON)
                    .zxid()
                    .toString();
        }
        writer.close().block(SOON);
        return last;
    }

    private static Map<String, String> stateOf(ZnodeCache cache) {
        Map<String, String> state = new TreeMap<>();
        cache.znodes()
                .forEach((path, znode) ->
                        state.put(path.value(), znode.stat().mzxid().toString()));
        return state;
    }

    private static boolean hasState(ZnodeCache cache, Map<String, String> state) {
        try {
            return stateOf(cache).equals(state);
        } catch (IllegalStateException ended) {
            return false; // the next poll finds its failure
        }
    }

    private Map<String, String> trueState() {
        FluxkeeperClient reader = builder().connect().block(SOON);
        ZnodeCache fresh = reader.cache(ObserveSpec.subtree("/a").includingData());
        fresh.ready().block(SOON);
        Map<String, String> state = stateOf(fresh);
        reader.close().block(SOON);
        return state;
    }

    @ParameterizedTest(name = "emptied {0}, {1} changes since")
    @CsvSource({"true, 3", "true, 90", "false, 3", "false, 90"})
    void noStreamSilentlyResumesOnADivergedHistory(boolean emptied, int changesSince) throws IOException {
        start();
        write("kept", 5);
        FluxkeeperClient early = builder().singleSession().connect().block(SOON);
        stop();
        copy(directory.resolve("data"), directory.resolve("copy"));
        start();
        watchAndObserve(early); // its session is in the copy
        watchAndObserve(builder().withoutSession().connect().block(SOON));
        for (ZnodeCache cache : caches) {
            cache.ready().block(SOON);
        }
        String lost = write("lost", LOST);
        awaitAll(
                "what is lost is seen",
                () -> told.size() == 2 * OF_EACH_KIND
                        && told.values().stream().allMatch(lost::equals)
                        && caches.stream().allMatch(cache -> cache.znodes().size() == 6 + LOST));

        stop();
        delete(directory.resolve("data"));
        if (!emptied) {
            Files.move(directory.resolve("copy"), directory.resolve("data"));
        }
        start();
        write("new", changesSince);
        Map<String, String> state = trueState();
        awaitAll(
                "each cache has the state there is, or has failed",
                () -> caches.stream()
                        .allMatch(cache -> failureOf(cache) instanceof FluxkeeperException || hasState(cache, state)));
        awaitAll("each watch was told", () -> ended.size() == 2 * OF_EACH_KIND);
        assertThat(ended.values()).allSatisfy(failure -> assertThat(failure).isInstanceOf(FluxkeeperException.class));
        assertThat(caches.stream().filter(cache -> failureOf(cache) != null).count())
                .as("those of a session that is not there any more")
                .isEqualTo(emptied ? OF_EACH_KIND : 0);
        if (!emptied) {
            early.raw().set("/a", null).block(SOON); // its cxids continue from the restored session
        }
    }

    private static @Nullable Throwable failureOf(ZnodeCache cache) {
        Throwable[] failure = new Throwable[1];
        cache.changes().subscribe(change -> {}, failed -> failure[0] = failed).dispose();
        return failure[0];
    }

    private void awaitAll(String what, Supplier<Boolean> condition) {
        await(what).until(condition::get);
    }
}
