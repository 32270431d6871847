package io.fluxkeeper.server.load;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientLoad;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.LoadCounts;
import io.fluxkeeper.core.protocol.PathLoad;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.load.LoadRequest.Kind;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoadMonitorTest {
    private static final long SECOND = 1_000_000_000L;
    private static final PeerId SELF = new PeerId(1);
    private static final ServerReply OK = new ServerReply.Synced(Zxid.ZERO);

    /** The clock overflows during each test, as {@link System#nanoTime} may. */
    private long now = Long.MAX_VALUE - SECOND;

    private LoadMonitor monitor = seeded(1);

    private LoadMonitor seeded(long seed) {
        return new LoadMonitor(() -> now, new SplittableRandom(seed));
    }

    private LoadRecorder connect(int port, String user) {
        List<Identity> identities = List.of(new Identity("ip", "127.0.0.1"), new Identity("digest", user + ":hash"));
        return monitor.connected("fluxkeeper", address(port), () -> identities);
    }

    private static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void read(LoadRecorder client, String path) {
        client.answered(LoadRequest.of(Kind.READ, path), 10, OK, now);
    }

    private void openSession(LoadRecorder client, long session) {
        ServerReply opened = new ServerReply.SessionOpened(Zxid.ZERO, new SessionId(session), new byte[0], 1, 0, 1);
        client.answered(LoadRequest.of(Kind.WRITE, ""), 10, opened, now);
    }

    private ServerReply.Load report(int seconds) {
        return monitor.compute(Zxid.ZERO, SELF, seconds);
    }

    private static ClientLoad clientOf(ServerReply.Load load, String user) {
        return load.clients().stream()
                .filter(client -> client.identities().equals(List.of(new Identity("digest", user + ":x"))))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void lightLoadIsCountedExactly() {
        LoadRecorder ann = connect(1, "ann");
        openSession(ann, 7);
        ann.answered(LoadRequest.of(Kind.READ, "/a"), 10, new ServerReply.Paths(Zxid.ZERO, List.of("xy")), now);
        ann.answered(
                LoadRequest.of(Kind.WRITE, "/a"), 100, ServerReply.Refused.of(Zxid.ZERO, ErrorCode.NO_AUTH, ""), now);
        ann.closed();
        monitor.refused("zookeeper", address(2));
        now += 2 * SECOND;

        ServerReply.Load load = report(10);

        assertThat(load.estimated()).isFalse();
        assertThat(load.millis()).isEqualTo(2_000);
        assertThat(load.total()).isEqualTo(new LoadCounts(5, 1, 2, 2, 2, 130));
        assertThat(load.clients())
                .containsExactly(
                        new ClientLoad(
                                "127.0.0.1:1",
                                "fluxkeeper",
                                new SessionId(7),
                                List.of(new Identity("digest", "ann:x")),
                                1,
                                false,
                                "/a",
                                new LoadCounts(4, 1, 2, 1, 1, 130)),
                        new ClientLoad(
                                "127.0.0.1:2",
                                "zookeeper",
                                null,
                                List.of(),
                                1,
                                false,
                                null,
                                new LoadCounts(1, 0, 0, 1, 1, 0)));
        assertThat(load.paths()).containsExactly(new PathLoad("/a", "127.0.0.1:1", new LoadCounts(2, 1, 1, 1, 0, 120)));
    }

    @Test
    void requestsLeaveTheWindowAndTheSampleStaysBounded() {
        LoadRecorder ann = connect(1, "ann");
        for (int second = 0; second < 200; second++) {
            now += SECOND;
            String path = "/" + second;
            IntStream.range(0, second < 100 ? 1_000 : 10).forEach(i -> read(ann, path));
            assertThat(monitor.estimates(now - 1_000 * SECOND).size())
                    .isLessThanOrEqualTo(LoadMonitor.PERIODS_MAX * PrioritySample.SAMPLES_MAX);
        }
        now += SECOND / 2;

        assertThat(report(60).total().reads()).isEqualTo(600);
        assertThat(report(2).paths()).extracting(PathLoad::path).containsExactlyInAnyOrder("/198", "/199");
        now += 60 * SECOND;
        assertThat(report(60).total()).isEqualTo(LoadCounts.ZERO);
    }

    /** The paths alternate strictly, so a fixed even gap between samples would see only one of them. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void estimatesOfAFloodAreCloseAndRareLargeValuesAreFound(long seed) {
        monitor = seeded(seed);
        LoadRecorder flood = connect(1, "flood");
        LoadRecorder large = connect(2, "large");
        for (int i = 0; i < 200_000; i++) {
            now += 10 * SECOND / 200_000;
            read(flood, i % 2 == 0 ? "/even" : "/odd");
            if (i % 10_000 == 0) {
                large.answered(LoadRequest.of(Kind.WRITE, "/blob"), 1 << 20, OK, now);
            }
        }

        ServerReply.Load load = report(10);

        assertThat(load.estimated()).isTrue();
        assertThat(clientOf(load, "flood").counts().reads()).isCloseTo(200_000, withinPercentage(10));
        assertThat(load.paths().subList(0, 2))
                .allSatisfy(path -> assertThat(path.counts().reads()).isCloseTo(100_000, withinPercentage(15)));
        assertThat(clientOf(load, "large").counts().bytes()).isEqualTo(20L << 20);
        assertThat(clientOf(load, "large").path()).isEqualTo("/blob");
    }

    @Test
    void writesAndConnectsAreNotLostInAFloodOfReads() {
        LoadRecorder flood = connect(1, "flood");
        LoadRecorder writer = connect(2, "writer");
        for (int i = 0; i < 200_000; i++) {
            read(flood, "/a");
            if (i % 100 == 0) {
                writer.answered(LoadRequest.of(Kind.WRITE, "/w"), 10, OK, now);
            }
            if (i % 400 == 0) {
                connect(3, "restless").closed();
            }
        }

        ServerReply.Load load = report(10);

        assertThat(load.total().writes()).isCloseTo(2_000, withinPercentage(40));
        assertThat(clientOf(load, "restless").connections()).isGreaterThan(15);
        assertThat(monitor.estimates(now))
                .filteredOn(each -> each.sample().kind() == Kind.WRITE)
                .hasSizeGreaterThan(15);
    }

    @Test
    void loadThatIsSpreadOverManyPathsShowsAtTheirCommonAncestor() {
        LoadRecorder spread = connect(1, "spread");
        LoadRecorder hot = connect(2, "hot");
        for (int i = 0; i < 30_000; i++) {
            read(spread, "/app/jobs/" + i + "/state");
            read(spread, "/app/jobs/" + i);
            read(hot, "/app/jobs/hot");
        }

        ServerReply.Load load = report(10);

        assertThat(load.paths())
                .extracting(path -> path.path() + " " + path.client())
                .containsExactly("/app/jobs/** 127.0.0.1:1", "/app/jobs/hot 127.0.0.1:2");
        assertThat(clientOf(load, "spread").path()).isEqualTo("/app/jobs/**");
    }

    @Test
    void aClientThatReconnectsIsOneRowWithItsNewestConnection() {
        LoadRecorder steady = connect(1, "ann");
        for (int port = 100; port < 150; port++) {
            LoadRecorder again = connect(port, "ann");
            openSession(again, port);
            read(again, "/a");
            again.closed();
            read(steady, "/b");
        }
        for (int port = 200; port < 203; port++) {
            openSession(connect(port, "resumes"), 9);
        }

        assertThat(report(10).clients())
                .extracting(row -> row.address() + " " + row.connections() + " " + row.connected() + " "
                        + row.counts().connects())
                .containsExactly("127.0.0.1:149 50 false 50", "127.0.0.1:1 1 true 1", "127.0.0.1:202 3 true 3");
    }

    @Test
    void aReplyListsTheLeadersOfEveryMeasureAndNoMore() {
        for (int port = 1; port <= 100; port++) {
            LoadRecorder reader = connect(port, "reader" + port);
            read(reader, "/a");
            read(reader, "/a");
        }
        connect(101, "writer").answered(LoadRequest.of(Kind.WRITE, "/w"), 1, OK, now);

        assertThat(report(10).clients()).hasSize(LoadReport.CLIENTS_PER_MEASURE + 1);
        assertThat(clientOf(report(10), "writer").counts().writes()).isEqualTo(1);
    }

    @Test
    void pathsAndIdentitiesAreShortened() {
        List<Identity> many = IntStream.range(0, 100)
                .mapToObj(i -> new Identity("x509", "a" + "\uD83D\uDE00".repeat(500)))
                .toList();
        LoadRecorder client = monitor.connected("zookeeper", address(1), () -> many);
        List.of("/long/" + "x".repeat(1 << 20), "/d".repeat(50), "/" + "y".repeat(200), "/", "no path", "/s/**")
                .forEach(path -> read(client, path));

        ServerReply.Load load = report(10);

        assertThat(load.paths())
                .extracting(PathLoad::path)
                .containsExactlyInAnyOrder("/long/**", "/d".repeat(SampledPath.DEPTH_MAX) + "/**", "/**", "/", "/s/**");
        assertThat(load.clients().get(0).identities())
                .hasSize(SampledClient.IDENTITIES_MAX)
                .containsOnly(new Identity("x509", "a" + "\uD83D\uDE00".repeat(49) + "..."));
    }

    @Test
    void aFloodAllocatesLessThanOneBytePerRequest() {
        com.sun.management.ThreadMXBean threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        LoadRecorder flood = connect(1, "flood");
        LoadRequest get = LoadRequest.of(Kind.READ, "/a");
        int requests = 2_000_000;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < requests; i++) {
            flood.answered(get, 10, OK, now);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(requests);
    }

    @Test
    void reportsBeyondTheLimitAreRejectedUntilOthersFinish() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        Thread test = Thread.currentThread();
        monitor = new LoadMonitor(
                () -> {
                    if (!Thread.currentThread().equals(test)) {
                        gate.join();
                    }
                    return now;
                },
                new SplittableRandom(1));
        List<CompletableFuture<ServerReply>> running = new ArrayList<>();
        for (int i = 0; i < LoadMonitor.REPORTS_MAX; i++) {
            running.add(monitor.report(Zxid.ZERO, SELF, 1).toFuture());
        }

        CompletableFuture<ServerReply> extra =
                monitor.report(Zxid.ZERO, SELF, 1).toFuture();
        gate.complete(null);

        assertThat(extra).succeedsWithin(SOON).isInstanceOf(ServerReply.Refused.class);
        running.forEach(each -> assertThat(each).succeedsWithin(SOON).isInstanceOf(ServerReply.Load.class));
        assertThat(monitor.report(Zxid.ZERO, SELF, 1).block(SOON)).isInstanceOf(ServerReply.Load.class);
    }
}
