package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.TestPorts;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how many watches and sessions of ZooKeeper clients a real ZooKeeper and a peer hold in the same heap. Each
 * load grows until the server refuses it, fails, or spends half of its time collecting. Run by {@code .ci/long
 * capacity}; {@code -Dcapacity.rows=REGEX} picks rows.
 */
class CapacityComparison {
    private static final Pattern ROWS = Pattern.compile(System.getProperty("capacity.rows", ""));

    /** Must stay below {@code ulimit -n}. */
    private static final int CLIENTS_MAX = Integer.getInteger("capacity.clients", 19_000);

    private static final int PATHS_PER_CLIENT = 20_000;
    private static final int PATHS_PER_REQUEST = 1_000;
    private static final int SESSION_MILLIS = 40_000;
    private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

    /** The period over which the collector's share of the time is judged. */
    private static final double WINDOW_SECONDS = 10;

    private static final Pattern PAUSE = Pattern.compile("^\\[([0-9.]+)s].* Pause .* ([0-9.]+)ms$");
    private static final Pattern LIVE_BYTES = Pattern.compile("Total +\\d+ +(\\d+)");

    private enum Load {
        /** Every client has a data and a child watch on the same znodes, as Curator's TreeCache does. */
        SHARED_WATCHES,
        /** Every watch is on another path, which does not exist. */
        DISTINCT_WATCHES,
        /** Every client has an idle connection with a session. */
        SESSIONS
    }

    @TempDir
    static Path directory;

    @TestFactory
    Stream<DynamicTest> measure() {
        List<DynamicTest> rows = new ArrayList<>();
        for (String heap : List.of("256m", "1g")) {
            for (Load load : Load.values()) {
                for (String server : List.of("zookeeper", "peer")) {
                    String name = server + " " + heap + " " + load;
                    rows.add(DynamicTest.dynamicTest(name, () -> {
                        try (Run run = new Run(server, heap)) {
                            System.out.println("capacity: " + name + ": " + run.fill(load));
                        }
                    }));
                }
            }
        }
        return rows.stream().filter(row -> ROWS.matcher(row.getDisplayName()).find());
    }

    /** A path of 40 characters. */
    private static String path(int number) {
        return "/service-instance-registration" + (1_000_000_000 + number);
    }

    private static final class Run implements AutoCloseable {
        private final List<Integer> ports = TestPorts.take(3);
        private final String address = "127.0.0.1:" + ports.get(0);
        private final Path home = Files.createTempDirectory(directory, "server");
        private final List<RawZooKeeper> clients = new ArrayList<>();
        private final ChildProcess process;
        private long pingedNanos = System.nanoTime();
        private long held;

        Run(String server, String heap) throws IOException {
            Launcher java = Launcher.java(
                    "-Xmx" + heap,
                    "-XX:+UseG1GC",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-Xlog:gc:file=" + home.resolve("gc.log") + ":uptime",
                    "-Dfluxkeeper.skipWarmup=true");
            process = (server.equals("peer") ? peer(java) : zooKeeper(java))
                    .outputTo(home.resolve("server.log"))
                    .start();
        }

        private Launcher peer(Launcher java) throws IOException {
            Path config = Files.writeString(
                    home.resolve("peer.yaml"), "limits: {connectionsMax: 0, connectionsPerAddressMax: 0}");
            return java.main(Main.class, "--config", config, "--id", 1, "--data", home.resolve("data"))
                    .arguments("--zookeeper-port", ports.get(0), "--client", "127.0.0.1:" + ports.get(1))
                    .arguments("--admin", "127.0.0.1:" + ports.get(2));
        }

        private Launcher zooKeeper(Launcher java) throws IOException {
            Path config = Files.write(
                    home.resolve("zoo.cfg"),
                    List.of(
                            "tickTime=2000",
                            "dataDir=" + home.resolve("data"),
                            "clientPortAddress=127.0.0.1",
                            "clientPort=" + ports.get(0),
                            "maxClientCnxns=0",
                            "forceSync=no",
                            "admin.enableServer=false"));
            return java.main(ZooKeeperServerMain.class, config);
        }

        String fill(Load load) throws IOException {
            RawZooKeeper first = await().atMost(SOON).ignoreExceptions().until(this::connect, client -> true);
            if (load == Load.SHARED_WATCHES) {
                createZnodes(first);
            }
            long idleBytes = liveBytes();
            String end = grow(load);
            assertThat(held).as(end).isPositive();
            boolean measurable = load == Load.SESSIONS && process.isAlive();
            return held + ", then " + end
                    + (measurable ? "; " + (liveBytes() - idleBytes) / held + " bytes of live heap each" : "");
        }

        /** Returns why the load stopped growing. */
        private String grow(Load load) {
            try {
                while (clients.size() <= CLIENTS_MAX) {
                    RawZooKeeper client = connect();
                    if (load == Load.SESSIONS) {
                        held++;
                    }
                    for (int i = 0; load != Load.SESSIONS && i < PATHS_PER_CLIENT; i += PATHS_PER_REQUEST) {
                        watch(client, load, load == Load.SHARED_WATCHES ? i : (int) held);
                        if (isMostlyCollecting()) {
                            return "it spent half of its time collecting";
                        }
                        keepAlive();
                    }
                    keepAlive();
                }
                return "the measurement ran out of sockets";
            } catch (IOException failed) {
                return process.output().contains("OutOfMemoryError") ? "it ran out of memory" : failed.toString();
            }
        }

        private RawZooKeeper connect() throws IOException {
            RawZooKeeper client = new RawZooKeeper(address);
            try {
                client.socket.setTcpNoDelay(true);
                client.connect(SESSION_MILLIS);
            } catch (IOException refused) {
                client.close();
                throw refused;
            }
            clients.add(client);
            return client;
        }

        private void createZnodes(RawZooKeeper client) throws IOException {
            for (int from = 0; from < PATHS_PER_CLIENT; from += PATHS_PER_REQUEST) {
                for (int i = 0; i < PATHS_PER_REQUEST; i++) {
                    client.create(1, path(from + i));
                }
                for (int i = 0; i < PATHS_PER_REQUEST; i++) {
                    assertThat(client.take().error()).isZero();
                }
            }
        }

        /** Sets the watches as a client does that reconnects, which is much faster than one read for each. */
        private void watch(RawZooKeeper client, Load load, int first) throws IOException {
            boolean shared = load == Load.SHARED_WATCHES;
            IntFunction<String> paths = i -> path(first + i);
            client.send(out -> {
                out.writeInt(-8);
                out.writeInt(OpCode.SET_WATCHES);
                out.writeLong(Long.MAX_VALUE); // the client has missed no change
                writePaths(out, shared ? PATHS_PER_REQUEST : 0, paths);
                writePaths(out, shared ? 0 : PATHS_PER_REQUEST, paths);
                writePaths(out, shared ? PATHS_PER_REQUEST : 0, paths);
            });
            RawZooKeeper.Header reply = client.take();
            assertThat(reply.xid()).isEqualTo(-8);
            assertThat(reply.error()).isZero();
            held += shared ? 2 * PATHS_PER_REQUEST : PATHS_PER_REQUEST;
        }

        private static void writePaths(DataOutputStream out, int count, IntFunction<String> paths) throws IOException {
            out.writeInt(count);
            for (int i = 0; i < count; i++) {
                RawZooKeeper.string(out, paths.apply(i));
            }
        }

        private void keepAlive() throws IOException {
            if (System.nanoTime() - pingedNanos > PING_INTERVAL.toNanos()) {
                for (RawZooKeeper client : clients) {
                    client.ping();
                }
                for (RawZooKeeper client : clients) {
                    client.take();
                }
                pingedNanos = System.nanoTime();
            }
        }

        private boolean isMostlyCollecting() throws IOException {
            List<String> lines = Files.readAllLines(home.resolve("gc.log"));
            double last = 0;
            double pausedSeconds = 0;
            for (int i = lines.size() - 1; i >= 0; i--) {
                Matcher pause = PAUSE.matcher(lines.get(i));
                if (pause.find()) {
                    double at = Double.parseDouble(pause.group(1));
                    last = Math.max(last, at);
                    if (at < last - WINDOW_SECONDS) {
                        break;
                    }
                    pausedSeconds += Double.parseDouble(pause.group(2)) / 1_000;
                }
            }
            return pausedSeconds > WINDOW_SECONDS / 2;
        }

        private long liveBytes() {
            String histogram = Launcher.command(Launcher.jdkTool("jcmd"), process.pid(), "GC.class_histogram")
                    .run()
                    .output();
            Matcher total = LIVE_BYTES.matcher(histogram);
            assertThat(total.find()).as(histogram).isTrue();
            return Long.parseLong(total.group(1));
        }

        @Override
        public void close() throws IOException {
            process.close();
            for (RawZooKeeper client : clients) {
                client.close();
            }
            TestPorts.giveBack(ports);
        }
    }
}
