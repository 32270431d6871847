package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each scenario on ZooKeeper and on this server, and compares what the clients receive. */
@Tag("slow")
class ComparisonTest {
    private static final int STEPS = 150;
    private static final long FIRST_SEED = Long.getLong("compare.seed", 1);
    private static final int SEEDS = Integer.getInteger("compare.seeds", Long.getLong("compare.seed") == null ? 2 : 1);

    /** Keeps both servers from deleting containers during a scenario, because the timing is unspecified. */
    static final long CONTAINER_CHECK_MILLIS = 24 * 3_600_000;

    @TempDir
    static Path directory;

    /** @param what matches the affected fields, in the form {@code SCENARIO: STEP ASKED: FIELD} */
    private record Explained(String why, Pattern what) {
        Explained(String why, String what) {
            this(why, Pattern.compile(what));
        }
    }

    /** The known differences. {@code rsocket-server/docs/reference/zookeeper.md} lists those that users could notice. */
    private static final List<Explained> EXPLAINED = List.of(
            new Explained(
                    "ZooKeeper marks this znode of its own by a version that no client can set",
                    ".*: \\d+ a: (get|acl of) /zookeeper/config: aversion"),
            new Explained(
                    "a recursive watch reports nothing below a znode that the client may not read",
                    "what lists of rights hide: 14 b's events: .*"),
            new Explained(
                    "there are no sequential containers", "every create.*: \\d+ a: opcode19,flags[23],\\S+ remains: "),
            new Explained(
                    "a version overflows to 0, since native clients of earlier releases reject negative ones",
                    "wrapped versions: \\d+ a: set (acl of )?/version2147483647: a?version"),
            new Explained(
                    "ZooKeeper's counter and pzxid stop at the overflow, so its sequence numbers repeat",
                    "wrapped counters: \\d+ a: (exists /counter2147483647: (pzxid|cversion)|create /counter2147483647/n[1-3].*: path)"),
            new Explained("ZooKeeper has settings that are none here", "four-letter words: \\d+ conf: .*"),
            new Explained("nothing is told of the machine", "four-letter words: \\d+ envi: .*"),
            new Explained(
                    "clients cannot change what tells them of the ensemble",
                    "identities and lists of rights: \\d+ a: set acl of /zookeeper/config.*"));

    private static RealZooKeeper real;
    private static FluxkeeperServer ours;

    /** Has {@code zookeeper.strictAccess: false}, and so deletes by ZooKeeper's rule. */
    private static FluxkeeperServer lenient;

    /** The other scenarios advance the sequence numbers below the root of {@link #real}. */
    private static RealZooKeeper besideLenient;

    @BeforeAll
    static void start() throws Exception {
        CompletableFuture<FluxkeeperServer> starting = startOurs("ours", true);
        CompletableFuture<FluxkeeperServer> startingLenient = startOurs("lenient", false);
        real = new RealZooKeeper(directory, 0, "zookeeper.extendedTypesEnabled=true");
        besideLenient = new RealZooKeeper(
                Files.createDirectory(directory.resolve("beside")), 0, "zookeeper.extendedTypesEnabled=true");
        ours = starting.join();
        lenient = startingLenient.join();
        checkContainersEvery(CONTAINER_CHECK_MILLIS, ours);
        checkContainersEvery(CONTAINER_CHECK_MILLIS, lenient);
    }

    private static CompletableFuture<FluxkeeperServer> startOurs(String name, boolean strict) {
        return FluxkeeperServer.builder()
                .dataDirectory(directory.resolve(name))
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .set(ConfigKey.ZOOKEEPER_STRICT_ACCESS, String.valueOf(strict))
                .start()
                .timeout(SOON)
                .toFuture();
    }

    static void checkContainersEvery(long millis, FluxkeeperServer ours) {
        Map<String, Long> settings =
                Map.of(SemanticsVersion.SETTING, (long) SemanticsVersion.known(), "containerCheckMillis", millis);
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(ours.clientAddress().toString())
                .connect()
                .block(SOON);
        client.admin().changeSettings(settings).block(SOON);
        client.close().block(SOON);
    }

    @AfterAll
    static void stop() {
        real.close();
        ours.stop().block(SOON);
        lenient.stop().block(SOON);
        besideLenient.close();
    }

    static Stream<Scenario> scenarios() {
        List<Scenario> slow = Boolean.getBoolean("compare.slow") ? SessionScenarios.SLOW : List.of();
        Stream<Scenario> random = seeds().mapToObj(seed -> RandomScenario.of(seed, STEPS));
        Stream<Scenario> written = Stream.of(
                        TreeScenarios.ALL,
                        WatchScenarios.ALL,
                        SessionScenarios.ALL,
                        QuotaScenarios.ALL,
                        TtlScenarios.ALL,
                        slow)
                .flatMap(List::stream);
        return Long.getLong("compare.seed") == null ? Stream.concat(written, random) : random;
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void clientsSeeTheSameResultsAsWithZooKeeper(Scenario scenario) {
        compare(scenario, real, ours);
    }

    static LongStream seeds() {
        return LongStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void withoutStrictAccessRandomAclsWorkAsInZooKeeper(long seed) {
        compare(RandomScenario.withAcls(seed, 2 * STEPS), besideLenient, lenient);
    }

    static void compare(Scenario scenario, RealZooKeeper real, FluxkeeperServer ours) {
        CompletableFuture<Map<String, String>> there = CompletableFuture.supplyAsync(() -> play(scenario, real.port()));
        Map<String, String> here =
                play(scenario, ours.zooKeeperAddress().orElseThrow().port());
        assertThat(differences(scenario, there.join(), here)).isEmpty();
    }

    private static Map<String, String> play(Scenario scenario, int port) {
        try (ScenarioContext stage = new ScenarioContext(port)) {
            scenario.play().on(stage);
            return stage.history().lines();
        } catch (Exception failed) {
            throw new CompletionException(failed);
        }
    }

    private static List<String> differences(Scenario scenario, Map<String, String> there, Map<String, String> here) {
        Set<String> keys = new LinkedHashSet<>(there.keySet());
        keys.addAll(here.keySet());
        return keys.stream()
                .filter(key -> !String.valueOf(there.get(key)).equals(String.valueOf(here.get(key))))
                .filter(key -> EXPLAINED.stream()
                        .noneMatch(explained ->
                                explained.what.matcher(scenario + ": " + key).matches()))
                .map(key -> key + " is " + there.get(key) + " with ZooKeeper, and here " + here.get(key))
                .toList();
    }
}
