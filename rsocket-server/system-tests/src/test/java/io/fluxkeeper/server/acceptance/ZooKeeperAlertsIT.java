package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerMetrics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scrapes a peer that runs on a converted {@code zoo.cfg}, and evaluates ZooKeeper's documented alerts. */
@Tag("slow")
class ZooKeeperAlertsIT extends Installation {
    private static final Path RULES = Path.of("system-tests/src/test/resources/zookeeper-alerts/rules.yml");
    private static final int VALUE_BYTES = 500_000;

    /**
     * For each alert, the series that it watches, and how that goes on after the scrape: a start and an increase per
     * interval. A real million znodes or five minutes of a full heap would be too expensive for a test.
     */
    private static final List<Incident> INCIDENTS = List.of(
            new Incident("ZooKeeper server is down", "up", "0+0"),
            new Incident("create too many znodes", "znode_count", "%s+100000"),
            new Incident("create too many connections", "num_alive_connections", "%s+5"),
            new Incident("znode total occupied memory is too big", "approximate_data_size", "%s+100000000"),
            new Incident("set too many watch", "watch_count", "%s+1000"),
            new Incident("a leader election happens", "election_time_count", "%s+1"),
            new Incident("open too many files", "open_file_descriptor_count", "%s+30"),
            new Incident("fsync time is too long", "fsynctime_sum", "%s+3000"),
            new Incident("take snapshot time is too long", "snapshottime_sum", "%s+3000"),
            new Incident("avg latency is too high", "avg_latency", "%s+10"),
            new Incident("JvmMemoryFillingUp", "jvm_memory_bytes_used{area=\"heap\"}", "%s+20000000"));

    private record Incident(String alert, String series, String values) {}

    @Test
    void theDocumentedAlertsFireOnAConvertedPeer() throws Exception {
        int clientPort = port();
        int metricsPort = port();
        Path zooCfg = Files.writeString(directory.resolve("zoo.cfg"), """
                clientPort=%d
                clientPortAddress=127.0.0.1
                metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
                metricsProvider.httpHost=127.0.0.1
                metricsProvider.httpPort=%d
                """.formatted(clientPort, metricsPort));
        Path config = Files.writeString(
                directory.resolve("peer.yaml"),
                fluxkeeper("server", "import-zookeeper", zooCfg).output() + "store.commitInterval: 100ms\n");
        start(
                        directory.resolve("log"),
                        "env",
                        "FLUXKEEPER_SERVER_OPTS=-Xmx256m -XX:TieredStopAtLevel=1 -Dfluxkeeper.skipWarmup=true",
                        home.resolve("bin/fluxkeeper"),
                        "server",
                        "--config=" + config,
                        "--client=127.0.0.1:0",
                        "--data=" + directory.resolve("data"))
                .awaitLine(line -> line.contains(": clients at "));

        Map<String, String> scraped = new TreeMap<>();
        try (ZooKeeper client = new ZooKeeper("127.0.0.1:" + clientPort, 30_000, event -> {})) {
            await().until(() -> client.getState().isConnected());
            client.create("/large", new byte[VALUE_BYTES], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            client.exists("/large", true);
            await().untilAsserted(() -> {
                scraped.putAll(scrape(metricsPort));
                assertThat(scraped)
                        .containsEntry("watch_count", "1")
                        .containsEntry("ephemerals_count", "1")
                        .containsEntry("num_alive_connections", "1")
                        .containsEntry("election_time_count", "1");
                assertThat(INCIDENTS)
                        .allSatisfy(incident -> assertThat(Double.valueOf(scraped.get(incident.series())))
                                .as(incident.series())
                                .isPositive());
            });
        }

        assertThat(Long.valueOf(scraped.get("approximate_data_size")))
                .isBetween(1L * VALUE_BYTES, VALUE_BYTES + 1_000L);
        assertThat(Double.valueOf(scraped.get("znode_count")))
                .isEqualTo(Double.valueOf(scraped.get("fluxkeeper_znodes{peer=\"1\"}")));
        assertThat(Double.valueOf(scraped.get("snapshottime_sum")))
                .as("milliseconds")
                .isGreaterThan(Double.valueOf(scraped.get("fluxkeeper_store_commit_seconds_sum{peer=\"1\"}")));
        assertThat(Files.readAllLines(RULES).stream().filter(line -> line.contains("- alert: ")))
                .hasSameSizeAs(INCIDENTS);
        assertEveryMetricIsEitherServedOrListed(scraped.keySet(), Files.readAllLines(config));
        Result evaluated = run("promtool", "test", "rules", ruleTest(scraped));
        assertThat(evaluated.code()).as(evaluated.output()).isZero();
    }

    @Test
    @ChecksKeys("zookeeper.metrics")
    void everyPeerCountsAChangeOfLeaderAndKeepsReportingWithoutAQuorum() throws Exception {
        List<LaunchedPeer> peers =
                startThree(peer -> peer.set("zookeeper.metrics", true).set("zookeeper.clientPort", port()));
        Map<LaunchedPeer, Double> before = new LinkedHashMap<>();
        for (LaunchedPeer peer : peers) {
            before.put(peer, peer.metric("election_time_count"));
        }

        assertThat(fluxkeeper("-c", peers.get(0).address(), "handover").code()).isZero();

        for (LaunchedPeer peer : peers) {
            await().until(() -> peer.metric("election_time_count") > before.get(peer));
        }
        peers.subList(1, 3).forEach(LaunchedPeer::kill);
        await().until(() -> peers.get(0).metric("fluxkeeper_serving") == 0);
        assertThat(scrape(peers.get(0).adminPort))
                .containsKeys(INCIDENTS.stream().map(Incident::series).toArray(String[]::new));
    }

    private static void assertEveryMetricIsEitherServedOrListed(Set<String> served, List<String> conversion) {
        String note = "# metrics that are not served: ";
        String absent = conversion.stream()
                .filter(line -> line.startsWith(note))
                .map(line -> line.substring(note.length()).replace("*", ".*").replace(' ', '|'))
                .collect(Collectors.joining("|"));
        Set<String> ofZooKeeper = new TreeSet<>();
        ServerMetrics.DEFAULT_METRICS_FOR_TESTS
                .getMetricsProvider()
                .dump((name, value) -> ofZooKeeper.add(name.replaceFirst("^(avg|min|max|cnt|sum|p\\d+)_", "")));

        assertThat(ofZooKeeper)
                .hasSizeGreaterThan(100)
                .allMatch(name -> name.matches(absent) != served.contains(name + "_sum"));
        assertThat(served)
                .filteredOn(name -> name.matches("(?!fluxkeeper_|jvm_|process_)\\w+"))
                .noneMatch(name -> name.matches(absent));
    }

    /** Writes a test for promtool: no alert fires while the scraped values last, and each fires in its incident. */
    private Path ruleTest(Map<String, String> scraped) throws Exception {
        Map<String, String> steady = new TreeMap<>();
        scraped.forEach((series, value) -> {
            if (!series.startsWith("fluxkeeper_") && !value.equals("NaN")) {
                steady.put(series, Double.valueOf(value) + "+0");
            }
        });
        // The first requests to a cold JVM on a busy machine can really be that slow.
        steady.remove("avg_latency");
        StringBuilder test = new StringBuilder("rule_files: ['" + RULES.toAbsolutePath() + "']\ntests:\n");
        test.append(scenario(steady, "ALERTS", "[]"));
        for (Incident incident : INCIDENTS) {
            Map<String, String> series = new TreeMap<>(steady);
            series.put(incident.series(), incident.values().formatted(scraped.get(incident.series())));
            test.append(scenario(
                    series,
                    "count by (alertname) (ALERTS{alertstate=\"firing\"})",
                    "[{labels: '{alertname=\"" + incident.alert() + "\"}', value: 1}]"));
        }
        return Files.writeString(directory.resolve("test.yml"), test);
    }

    private static String scenario(Map<String, String> series, String query, String expected) {
        String input = series.entrySet().stream()
                .map(each ->
                        "{series: '" + each.getKey().replace("'", "''") + "', values: '" + each.getValue() + "x60'}")
                .collect(Collectors.joining(", "));
        return "- {interval: 15s, input_series: [%s], promql_expr_test: [{expr: '%s', eval_time: 15m, exp_samples: %s}]}\n"
                .formatted(input, query, expected);
    }

    /** Returns the samples by series. Like Prometheus, adds {@code up} for a successful scrape. */
    private static Map<String, String> scrape(int port) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .header("Accept", "application/openmetrics-text")
                .build();
        String text = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
        assertThat(text).endsWith("# EOF\n");
        return (text + "up 1")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .collect(Collectors.toMap(
                        line -> line.substring(0, line.lastIndexOf(' ')),
                        line -> line.substring(line.lastIndexOf(' ') + 1)));
    }
}
