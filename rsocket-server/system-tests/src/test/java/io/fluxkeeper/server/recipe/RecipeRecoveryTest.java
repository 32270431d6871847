package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.SessionEvent;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.Lease;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.fault.FaultyProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Tests that every recipe keeps working while it is subscribed to, whatever happens to the service. */
@Tag("slow")
class RecipeRecoveryTest {
    /** A holder learns sooner than this that a restore has lost its lock. Its lease alone would last about 54 s. */
    private static final Duration PROMISED_LOSS = Duration.ofSeconds(30);

    private static final PeerId PEER = new PeerId(1);
    private static final Duration SESSION = Duration.ofSeconds(1);

    /** Shorter than the outages in these tests. */
    private static final Duration REQUEST = Duration.ofSeconds(1);

    private static final Duration OUTAGE = Duration.ofMillis(2_500);
    private static final int TREE_BYTES = 1_000_000;

    private static EmbeddedEnsemble ensemble;
    private static FluxkeeperClient user;

    private final List<FaultyProxy> ways = List.of(wayToPeer(), wayToPeer());
    private FluxkeeperClient one;
    private FluxkeeperClient two;
    private RunningRecipes recipes;
    private String root;

    @BeforeAll
    static void start() {
        ensemble = EmbeddedEnsemble.start(1, peer -> peer.set(ConfigKey.TREE_BYTES_MAX, Integer.toString(TREE_BYTES)))
                .block(SOON);
        ensemble.ready().block(SOON);
        user = client(ensemble.addresses().get(0).toString(), Duration.ofSeconds(10));
    }

    @AfterAll
    static void stop() {
        user.close().block(SOON);
        ensemble.close().block(SOON);
    }

    private static FaultyProxy wayToPeer() {
        return new FaultyProxy(ensemble.addresses().get(0).port());
    }

    private static FluxkeeperClient client(String address, Duration requestTimeout) {
        return FluxkeeperClient.builder()
                .addresses(address)
                .sessionTimeout(SESSION)
                .requestTimeout(requestTimeout)
                .connect()
                .retry(10)
                .block(SOON);
    }

    private static FluxkeeperClient clientThatOutlivesRestarts(Duration sessionTimeout) {
        return FluxkeeperClient.builder()
                .addresses(ensemble.addresses().get(0).toString())
                .sessionTimeout(sessionTimeout)
                .connect()
                .block(SOON);
    }

    @BeforeEach
    void begin(TestInfo test) {
        root = "/" + test.getTestMethod().orElseThrow().getName();
        user.raw().create(root, null).block(SOON);
        one = client("127.0.0.1:" + ways.get(0).port(), REQUEST);
        two = client("127.0.0.1:" + ways.get(1).port(), REQUEST);
        recipes = new RunningRecipes(root, one, two, user);
        recipes.awaitBegun();
    }

    @AfterEach
    void end() {
        recipes.close();
        Flux.just(one, two).flatMap(FluxkeeperClient::close).blockLast(SOON);
        ways.forEach(FaultyProxy::close);
    }

    private void expectAllToWork() {
        assertThat(recipes.broken(SOON)).isEmpty();
    }

    @Test
    void recipesRecoverFromAnOutage() {
        ensemble.kill(PEER).block(SOON);
        Mono.delay(OUTAGE).block(SOON);
        startAgain();
        expectAllToWork();
    }

    private static void startAgain() {
        ensemble.start(PEER).retry(10).then(ensemble.ready()).block(SOON);
    }

    @Test
    void recipesRecoverAfterAllZnodesAreDeletedManually() {
        for (int round = 0; round < 2; round++) {
            Flux.fromIterable(znodes())
                    .concatMap(path -> user.raw().delete(path).onErrorComplete())
                    .blockLast(SOON);
        }
        expectAllToWork();
    }

    /** Returns the paths with children before their parents. */
    private List<String> znodes() {
        return user
                .observe(ObserveSpec.subtree(root))
                .takeUntil(TreeEvent.Exact.class::isInstance)
                .ofType(TreeEvent.Present.class)
                .map(TreeEvent.Present::path)
                .collectSortedList(Comparator.reverseOrder())
                .block(SOON)
                .stream()
                .map(Object::toString)
                .toList();
    }

    @Test
    void recipesRecoverAfterTheServiceIsWiped() throws IOException {
        ensemble.kill(PEER).block(SOON);
        delete(ensemble.dataDirectory(PEER));
        startAgain();
        expectAllToWork();
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            files.sorted(Comparator.reverseOrder()).forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException cannot) {
                    throw new UncheckedIOException(cannot);
                }
            });
        }
    }

    @Test
    void recipesRecoverAfterARestore() throws IOException {
        undoByARestore(() -> {
            for (int i = 0; i < 50; i++) {
                user.raw().create(root + "/later-", null).onErrorComplete().block(SOON);
                user.raw().set(root, new byte[] {(byte) i}).block(SOON);
            }
        });
        expectAllToWork();
    }

    @Test
    void lockReleasedAfterTheCopyIsFreeAfterARestore() throws IOException {
        DistributedLock lock = DistributedLock.of(root + "/released");
        FluxkeeperClient holder = clientThatOutlivesRestarts(Duration.ofSeconds(5));
        try {
            Lease lease = lock.acquire(holder).block(SOON);

            undoByARestore(() -> lease.release().block(SOON));

            assertThat(lock.using(one, fence -> Mono.just("held")).retry().blockFirst(SOON))
                    .isEqualTo("held");
        } finally {
            holder.close().block(SOON);
        }
    }

    @Test
    void lockTakenAfterTheCopyIsLostAsSoonAsItsHolderReconnects() throws IOException {
        FluxkeeperClient holder = clientThatOutlivesRestarts(Duration.ofMinutes(1));
        try {
            Sinks.Empty<Void> over = Sinks.empty();

            undoByARestore(() -> DistributedLock.of(root + "/taken")
                    .acquire(holder)
                    .block(SOON)
                    .over()
                    .subscribe(null, over::tryEmitError, over::tryEmitEmpty));

            over.asMono().block(PROMISED_LOSS);
        } finally {
            holder.close().block(SOON);
        }
    }

    @Test
    void nextSessionAfterARestoreFindsNoZnodeOfTheLastOne() throws IOException {
        FluxkeeperClient member = clientThatOutlivesRestarts(Duration.ofSeconds(5));
        try {
            SessionId first = member.sessionEvents().blockFirst(SOON).session();
            member.raw().create(root + "/member", null, CreateMode.EPHEMERAL).block(SOON);

            undoByARestore(() -> member.inSession(first).raw().set(root, null).block(SOON));

            member.sessionEvents()
                    .ofType(SessionEvent.Opened.class)
                    .filter(opened -> !opened.session().equals(first))
                    .blockFirst(SOON);
            assertThat(member.at(root + "/member").stat().blockOptional(SOON)).isEmpty();
        } finally {
            member.close().block(SOON);
        }
    }

    /** Runs the action, and then puts back a copy of the data directory that has the sessions and znodes of before. */
    private static void undoByARestore(Runnable action) throws IOException {
        Path directory = ensemble.dataDirectory(PEER);
        Path copy = Files.createTempDirectory("fluxkeeper-copy");
        ensemble.stop(PEER).block(SOON);
        copy(directory, copy);
        startAgain();
        action.run();
        ensemble.kill(PEER).block(SOON);
        delete(directory);
        copy(copy, directory);
        delete(copy);
        startAgain();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }

    /** The service deletes the recipes' ephemeral znodes while the clients are disconnected. */
    @Test
    void recipesRecoverFromSessionExpiry() {
        ways.forEach(FaultyProxy::cut);
        await().until(() ->
                user.raw().children(root + "/group").block(SOON).names().isEmpty());
        ways.forEach(FaultyProxy::heal);
        expectAllToWork();
    }

    /** A recipe whose znode has data that does not fit waits until there is room. */
    @Test
    void recipesRecoverFromAFullTree() {
        String filling = root + "-filling";
        user.raw().create(filling, null).block(SOON);
        byte[] inTheHeap = new byte[BlobRef.LENGTH_MIN - 1];
        for (int batch : new int[] {100, 10, 1}) {
            List<Operation> creates = Collections.nCopies(
                    batch,
                    new Operation.Create(
                            filling + "/" + "n".repeat(100), inTheHeap, CreateMode.PERSISTENT_SEQUENTIAL, null));
            assertThatThrownBy(() ->
                            user.raw().multi(creates).repeat(TREE_BYTES / 1_000).blockLast(SOON))
                    .hasMessageStartingWith("TREE_FULL");
        }
        assertThatThrownBy(() -> user.raw()
                        .create(filling + "/" + "n".repeat(200), inTheHeap)
                        .block(SOON))
                .hasMessageStartingWith("TREE_FULL");
        Flux.fromIterable(znodes())
                .concatMap(path -> user.raw().delete(path).onErrorComplete())
                .blockLast(SOON);
        Mono.delay(OUTAGE).block(SOON);
        user.raw()
                .childNames(ChildrenSpec.of(filling))
                .flatMap(name -> user.raw().delete(filling + "/" + name))
                .blockLast(SOON);
        expectAllToWork();
    }
}
