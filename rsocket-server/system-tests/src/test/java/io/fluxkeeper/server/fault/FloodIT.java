package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.loopback.LoopbackAliases;
import io.fluxkeeper.core.protocol.Routes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that no client can take a peer down. One client repeats each kind of request with its largest arguments, both
 * accepted and rejected, on connections that read and on connections that do not. Meanwhile a bystander client writes
 * and uses locks. Finally, the peer must restart with the same heap size.
 *
 * <p>{@code .ci/long floods} runs all rows. There, {@code -Dflood.rows=REGEX} runs the rows whose names contain a match, {@code -Dflood.scale=N} sends N times as
 * much, and {@code -Dflood.jar=PATH} tests another build.
 */
@Tag("slow")
class FloodIT {
    /** How soon a peer answers again after a flood. */
    private static final Duration PROMISED_ANSWER = Duration.ofSeconds(5);

    private static final Pattern ROWS = Pattern.compile(System.getProperty("flood.rows", ""));
    private static final int SCALE = Integer.getInteger("flood.scale", 1);

    /** The most that one connection sends. It exceeds the connection's share of any budget. */
    private static final long BYTES_PER_CONNECTION = 4_000_000;

    /** Budgets and socket buffers fill up well within this time. After that, a flood only keeps the peer busy. */
    private static final Duration SENDING_MAX = Duration.ofSeconds(2);

    /** Too few connections to exhaust a budget's reserve, so the bystander's larger writes must also succeed. */
    private static final int FEW_CONNECTIONS = 100;

    /** Below the default of {@code limits.connectionsPerAddressMax}. */
    private static final int CONNECTIONS_PER_ADDRESS = 900;

    /** The rows that {@code .ci/run} takes. */
    private static final Map<String, String> ROW_OF_BUDGET = Map.ofEntries(
            entry("sessions", "RSOCKET session.open accepted: many sessions"),
            entry("authentication", "RSOCKET auth accepted: long names"),
            entry("blobs and change log", "RSOCKET znode.set accepted: largest data"),
            entry("requests", "RSOCKET znode.set accepted: small, on many connections"),
            entry("recorded replies", "RSOCKET znode.multi accepted: largest reply"),
            entry("ACL history", "RSOCKET acl.set accepted: longest ACL"),
            entry("responses", "RSOCKET znode.get accepted: largest data"),
            entry("pinned listings", "RSOCKET znode.children accepted: pins"),
            entry("reads of the past", "RSOCKET subtree.past accepted: largest page"),
            entry("watches", "RSOCKET watch accepted: long paths"),
            entry("unsent events", "RSOCKET observe accepted: largest data, on many connections"),
            entry("partial frames", RSocketFloods.unfinishedFrames().name()),
            entry("ZooKeeper responses", "ZOOKEEPER GET_DATA accepted: largest data"),
            entry("ZooKeeper events", "ZOOKEEPER SET_WATCHES_2 accepted: most paths, which all fire"),
            entry("admin uploads", "ADMIN /znode accepted: largest value"),
            entry("connections", "more connections than fit the heap"),
            entry("tree", "RSOCKET znode.multi accepted: fills the tree with long names, and a restart"));

    @TempDir
    static Path directory;

    private static @Nullable FloodedPeer running;

    private static List<Flood> probed() {
        return Stream.of(RSocketFloods.all(), ZooKeeperFloods.all(), AdminFloods.all())
                .flatMap(List::stream)
                .toList();
    }

    private static FloodedPeer peer() throws IOException {
        if (running == null) {
            running = new FloodedPeer(Files.createTempDirectory(directory, "peer"));
            running.start();
        }
        return running;
    }

    @AfterAll
    static void stop() {
        if (running != null) {
            running.close();
            running = null;
        }
    }

    @Test
    void floodTableCoversEveryRequestType() throws IOException {
        assertThat(kindsAt(Flood.Port.RSOCKET))
                .containsAll(Routes.ALL.stream().map(Routes.Route::name).toList());
        assertThat(kindsAt(Flood.Port.ZOOKEEPER)).containsAll(FloodOverZooKeeper.OPERATIONS.keySet());
        assertThat(kindsAt(Flood.Port.WORDS))
                .containsAll(listedByPeer(Flood.Port.WORDS, "none", "", "[a-z]{4}(?=[,\\]])", "ruok"));
        assertThat(kindsAt(Flood.Port.ADMIN))
                .containsAll(listedByPeer(Flood.Port.ADMIN, "/none", "GET \n", "(?<= )/[a-z/]+", "/livez"));
    }

    private static Set<String> kindsAt(Flood.Port port) {
        return probed().stream()
                .filter(row -> row.port() == port)
                .map(Flood::kind)
                .collect(Collectors.toSet());
    }

    /** The error for an unknown four-letter word or admin page lists all valid ones. */
    private static List<String> listedByPeer(Flood.Port port, String unknown, String body, String each, String example)
            throws IOException {
        Flood row = Flood.of(port, unknown, "", false, sender -> new byte[0]);
        try (FloodConnection connection = open(row, 0)) {
            connection.write(protocol(port, 0).frame(unknown, body.getBytes(UTF_8)));
            StringBuilder refusal = new StringBuilder();
            for (int c = connection.in().read();
                    c >= 0 && c != '}';
                    c = connection.in().read()) {
                refusal.append((char) c);
            }
            List<String> listed = Pattern.compile(each)
                    .matcher(refusal)
                    .results()
                    .map(MatchResult::group)
                    .toList();
            assertThat(listed).as(refusal.toString()).contains(example);
            return listed;
        }
    }

    @TestFactory
    Stream<DynamicTest> eachBudgetHolds() {
        List<DynamicTest> rows = rows();
        assertThat(rows).extracting(DynamicTest::getDisplayName).containsAll(ROW_OF_BUDGET.values());
        return rows.stream().filter(row -> ROW_OF_BUDGET.containsValue(row.getDisplayName()));
    }

    @TestFactory
    @Tag("long")
    Stream<DynamicTest> thePeerAndItsOtherClientsSurvive() {
        return Stream.concat(
                rows().stream().filter(row -> ROWS.matcher(row.getDisplayName()).find()),
                Stream.of(test("restart", FloodIT::restart)));
    }

    private static List<DynamicTest> rows() {
        List<DynamicTest> tests = new ArrayList<>();
        probed().forEach(row -> tests.add(test(row.name(), () -> {
            probe(row);
            flood(row);
            peer().cleanUp();
        })));
        Stream.concat(RSocketFloods.waitingReads().stream(), Stream.of(RSocketFloods.unfinishedFrames()))
                .forEach(row -> tests.add(test(row.name(), () -> flood(row))));
        tests.add(test("more connections than fit the heap", FloodIT::crowd));
        RSocketFloods.fillingTheTree()
                .forEach(row -> tests.add(test(row.name() + ", and a restart", () -> {
                    flood(row);
                    restart();
                })));
        return tests;
    }

    /** The mutant that shows that a flood is large enough to matter. */
    @Test
    @Tag("long")
    void aPeerWithoutAResponseBudgetDoesNotSurvive(@TempDir Path compiled) throws IOException {
        PatchedServer mutant = new PatchedServer(compiled);
        mutant.edit(
                "replica/read/ResponseBudget",
                "if (!values.hasCapacity() || scans.isThrottled(connection)) {",
                "if (true) return true; if (false) {");
        mutant.compile();
        Flood largeReads = RSocketFloods.all().stream()
                .filter(row -> row.name().endsWith("znode.get accepted: largest data"))
                .findFirst()
                .orElseThrow();
        stop();
        running = new FloodedPeer(Files.createTempDirectory(directory, "mutant"));
        try {
            running.runs(mutant);
            running.start();

            assertThatThrownBy(() -> flood(largeReads)).hasMessageFindingMatch("OutOf|exhausted");
        } finally {
            stop();
        }
    }

    /** After a failure, the remaining rows get a new peer. */
    private static DynamicTest test(String name, Executable body) {
        return DynamicTest.dynamicTest(name, () -> {
            long start = System.nanoTime();
            try {
                body.execute();
            } catch (Exception | AssertionError failed) {
                AssertionError report = new AssertionError(
                        name + ": " + failed + "\nThe peer's log ends:\n" + peer().logTail(), failed);
                stop();
                throw report;
            } finally {
                System.out.printf(
                        "flood: %5d ms  %s%n", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), name);
            }
        });
    }

    private static void probe(Flood row) throws IOException {
        // The peer may still be busy with the previous row. It plans one revert at a time, each for up to 30 s.
        await().atMost(row.kind().equals("/revert") ? SOON : PROMISED_ANSWER)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .untilAsserted(() -> {
                    try (FloodConnection connection = open(row, 0)) {
                        assertThat(connection.isAccepted()).as("accepted").isEqualTo(row.accepted());
                    }
                });
    }

    private static void flood(Flood row) throws IOException {
        FloodedPeer peer = peer();
        String written = row.connections() <= FEW_CONNECTIONS ? "/bystander/long" : "/bystander/short";
        List<FloodConnection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < row.connections(); i++) {
                connections.add(open(row, i));
            }
            CompletableFuture<Void> meanwhile = peer.bystanderRound(written)
                    .delaySubscription(Duration.ofMillis(20))
                    .toFuture();
            FloodConnection.sendAll(
                    connections,
                    (long) SCALE * row.repeats(),
                    SCALE * BYTES_PER_CONNECTION,
                    SENDING_MAX.multipliedBy(SCALE));
            awaitWhileReading(
                    meanwhile.thenCompose(done -> peer.bystanderRound(written).toFuture()), connections);
        } finally {
            connections.forEach(FloodConnection::close);
        }
        peer.assertAlive();
    }

    private static void awaitWhileReading(CompletableFuture<Void> bystander, List<FloodConnection> connections)
            throws IOException {
        ByteBuffer sink = ByteBuffer.allocate(256 << 10);
        FloodedPeer peer = peer();
        await("the bystander")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .pollInSameThread()
                .until(() -> {
                    connections.forEach(connection -> connection.readAvailable(sink));
                    return bystander.isDone() || !peer.isRunning();
                });
        peer.assertAlive();
        bystander.join();
    }

    /** Idle connections with sessions, from several loopback addresses, until the peer refuses one. */
    private static void crowd() throws IOException {
        Flood idle = Flood.of(Flood.Port.RSOCKET, "", "", true, sender -> new byte[0]);
        List<FloodConnection> connections = new ArrayList<>();
        try {
            boolean admitted = true;
            while (admitted && connections.size() < 4_000) {
                FloodConnection next =
                        new FloodConnection(new FloodOverRSocket(FloodOverRSocket.Transport.PIPELINE), idle, true);
                connections.add(next);
                String from = "127.0.0." + (2 + connections.size() / CONNECTIONS_PER_ADDRESS);
                admitted = next.open(LoopbackAliases.assume(from), peer().tcpPort());
            }
            assertThat(connections.size())
                    .as("connections until one was refused")
                    .isBetween(2_000, 3_000);
            peer().bystanderRound("/bystander/long").block(SOON);
            try (FloodConnection newcomer = open(idle, 0)) {
                assertThat(newcomer.sender.session).isNotEmpty();
            }
        } finally {
            connections.forEach(FloodConnection::close);
        }
        peer().assertAlive();
    }

    private static void restart() throws IOException {
        peer().restart();
        peer().bystanderRound("/bystander/long").block(SOON);
        peer().assertAlive();
    }

    /** The connections of a row alternate between the transports, and between reading and not reading. */
    private static FloodConnection open(Flood row, int index) throws IOException {
        FloodedPeer peer = peer();
        int transports = row.port() == Flood.Port.RSOCKET ? FloodOverRSocket.Transport.values().length : 1;
        boolean reads = index / transports % 2 == 0;
        int port = switch (row.port()) {
            case RSOCKET ->
                transport(index) == FloodOverRSocket.Transport.WEBSOCKET ? peer.webSocketPort() : peer.tcpPort();
            case ZOOKEEPER, WORDS -> peer.zooKeeperPort();
            case ADMIN -> peer.adminPort();
        };
        Callable<FloodConnection> attempt = () -> {
            FloodConnection connection = new FloodConnection(protocol(row.port(), index), row, reads);
            if (connection.open("127.0.0.1", port)) {
                return connection;
            }
            connection.close();
            return null;
        };
        // The sessions of the previous row may have to expire first.
        return await("a connection with a session")
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(attempt, Objects::nonNull);
    }

    private static FloodProtocol protocol(Flood.Port port, int index) throws IOException {
        return switch (port) {
            case RSOCKET -> new FloodOverRSocket(transport(index));
            case ZOOKEEPER -> new FloodOverZooKeeper();
            case WORDS -> new FloodOverFourLetterWords();
            case ADMIN -> new FloodOverHttp(peer().operatorToken());
        };
    }

    private static FloodOverRSocket.Transport transport(int index) {
        FloodOverRSocket.Transport[] all = FloodOverRSocket.Transport.values();
        return all[index % all.length];
    }
}
