package io.fluxkeeper.server.zookeeper;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.config.ConfigKey;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the output that health checks, status pages and dashboards rely on. */
@Tag("slow")
class HealthCheckTest {

    /** The pattern with which the Go client parses the response to {@code srvr}. */
    private static final Pattern SERVER = Pattern.compile(
            "\\AZookeeper version: ([A-Za-z0-9.\\-]+), built on (\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d [A-Z]+).*\\n"
                    + "Latency min/avg/max: (\\d+)/([0-9.]+)/(\\d+).*\\n"
                    + "Received: (\\d+).*\\nSent: (\\d+).*\\nConnections: (\\d+).*\\nOutstanding: (\\d+).*\\n"
                    + "Zxid: (0x[A-Za-z0-9]+).*\\nMode: (\\w+).*\\nNode count: (\\d+)\\n\\z");

    /** The pattern with which the Go client parses a line of {@code cons}. */
    private static final Pattern CONNECTION = Pattern.compile(
            " /[\\d.]+:\\d+\\[\\d+]\\(queued=\\d+,recved=\\d+,sent=\\d+,sid=0x\\w+,lop=\\w+,est=\\d+,to=\\d+,"
                    + "lcxid=0x\\w+,lzxid=0x\\w+,lresp=\\d+,llat=\\d+,minlat=\\d+,avglat=\\d+,maxlat=\\d+\\)");

    private static FluxkeeperServer server;
    private static String address;

    @BeforeAll
    static void start() {
        server = FluxkeeperServer.builder()
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        server.ready().block(SOON);
        address = server.zooKeeperAddress().orElseThrow().toString();
    }

    @AfterAll
    static void stop() {
        server.stop().block(SOON);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ruok | imok",
                "'ruok\n' | imok",
                "isro | rw",
                "srvr | Zookeeper version: [^\\n]+\\nLatency .+\\nNode count: \\d+\\n",
                "stat | Zookeeper version: [^\\n]+\\nClients:\\n.+\\nNode count: \\d+\\n",
                "mntr | (zk_\\w+\\t[^\\n]+\\n)+",
                "conf | clientPort=\\d+\\n.+\\nserverId=1\\n",
                "cons | ( /127.0.0.1:[^\\n]+\\n)*\\n",
                "envi | Environment:\\nzookeeper.version=[^\\n]+\\n",
                "wchs | \\d+ connections watching \\d+ paths\\nTotal watches:\\d+\\n",
                "dirs | datadir_size: \\d+\\nlogdir_size: \\d+\\n",
                "kill | kill is not executed because it is not one of [^\\n]*ruok[^\\n]*\\n"
            })
    void fourLetterWordIsAnsweredInFullAfterAHalfClose(String word, String answer) throws IOException {
        for (int i = 0; i < 20; i++) {
            assertThat(RawZooKeeper.word(address, word, true)).matches(Pattern.compile(answer, Pattern.DOTALL));
        }
    }

    @Test
    void allRequestsAreAnsweredAfterAHalfClose() throws IOException {
        try (RawZooKeeper client = new RawZooKeeper(address)) {
            client.connect(RawZooKeeper.SESSION_MILLIS);
            int requests = 3 * ZooKeeperConnection.REQUESTS_MAX; // so that some stay unread
            for (int xid = 1; xid <= requests; xid++) {
                if (xid % 1_000 == 0) {
                    client.setData(xid, "/", "changed"); // this write waits for the disk
                } else {
                    client.getData(xid, "/");
                }
            }
            client.socket.shutdownOutput();
            for (int xid = 1; xid <= requests; xid++) {
                assertThat(client.take().xid()).isEqualTo(xid);
            }
            assertThat(client.isOver()).isTrue();
        }
    }

    @Test
    void serverAndConnectionStatsUseZooKeepersFormat() throws Exception {
        ZooKeeper client = new ZooKeeper(address, 10_000, event -> {});
        client.getData("/", false, null);
        var told = SERVER.matcher(RawZooKeeper.word(address, "srvr", false));
        assertThat(told.matches()).isTrue();
        assertThat(Double.parseDouble(told.group(4)))
                .isBetween(Double.parseDouble(told.group(3)), Double.parseDouble(told.group(5)));
        assertThat(RawZooKeeper.word(address, "cons", false).lines()).anyMatch(CONNECTION.asMatchPredicate());
        client.close();
    }

    @Test
    void exposesTheMetricsThatZooKeeperDashboardsUse() throws Exception {
        ZooKeeper client = new ZooKeeper(address, 10_000, event -> {});
        client.create("/e", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        client.exists("/e", event -> {});
        client.addWatch("/", event -> {}, AddWatchMode.PERSISTENT_RECURSIVE);
        Map<String, String> numbers = Arrays.stream(
                        RawZooKeeper.word(address, "mntr", false).split("\n"))
                .map(line -> line.split("\t"))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        assertThat(numbers)
                .containsEntry("zk_server_state", "standalone")
                .containsEntry("zk_watch_count", "2")
                .containsEntry("zk_ephemerals_count", "1");
        assertThat(numbers.get("zk_version")).contains(", built on ");
        for (String positive : new String[] {
            "zk_global_sessions",
            "zk_approximate_data_size",
            "zk_uptime",
            "zk_open_file_descriptor_count",
            "zk_max_file_descriptor_count"
        }) {
            assertThat(Long.parseLong(numbers.get(positive))).as(positive).isPositive();
        }
        client.close();
    }

    @Test
    void anUnknownRequestIsAnsweredAndEndsTheConnection() throws IOException {
        try (RawZooKeeper client = new RawZooKeeper(address)) {
            client.connect(RawZooKeeper.SESSION_MILLIS);
            client.send(out -> {
                out.writeInt(7);
                out.writeInt(999);
                out.writeInt(Integer.MAX_VALUE);
            });
            assertThat(client.take()).satisfies(answer -> {
                assertThat(answer.xid()).isEqualTo(7);
                assertThat(answer.error()).isEqualTo(-6);
            });
            assertThat(client.isOver()).isTrue();
        }
    }
}
