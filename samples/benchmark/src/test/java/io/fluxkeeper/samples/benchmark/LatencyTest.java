package io.fluxkeeper.samples.benchmark;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** The parts of {@link Tail} and {@link Zones}. */
class LatencyTest {
    private static final Duration PAUSE = Duration.ofMillis(200);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tail  | --keys 0             | --keys must be 1 to 100000000, not 0
            tail  | --turns 0            | --turns must be 1 to 1000, not 0
            tail  | --server-heap lots   | --server-heap must be a size in -Xmx syntax, such as 512m, not 'lots'
            tail  | --plot absent/a.svg  | --plot must name a file in an existing directory, not absent/a.svg
            tail  | --scrub-seconds 0    | --scrub-seconds must be 1 to 86400, not 0
            tail  | --against jvm:absent | --against jvm: must be followed by a Java home or JVM options, not 'absent'
            zones | --delay-millis 0     | --delay-millis must be 1 to 150, not 0
            zones | --against etcd       | --against must be zookeeper or the directory of a Fluxkeeper build
            """)
    void aWrongOptionIsRefusedInOneLine(String name, String args, String message) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Experiment experiment = name.equals("tail") ? new Tail() : new Zones();

        int code = experiment.run(args.split(" "), System.out, new PrintStream(err, true, StandardCharsets.UTF_8));

        assertThat(code).isEqualTo(2);
        assertThat(err.toString(StandardCharsets.UTF_8).strip())
                .isEqualTo(name + ": " + message + " (--help lists all options)");
    }

    @Test
    void aPauseCountsForEveryRequestThatWasDueDuringIt() throws InterruptedException {
        Histogram latencies = new SynchronizedHistogram(3);
        Mono<?> stalls = Mono.fromRunnable(() -> OpenLoop.parkUntil(System.nanoTime() + PAUSE.toNanos()));

        OpenLoop.run(
                1_000,
                100,
                number -> new OpenLoop.Request(number == 0 ? stalls : Mono.empty(), latencies::recordValue));

        assertThat(latencies.getTotalCount()).isEqualTo(100);
        assertThat(latencies.getMinValue()).isGreaterThan(PAUSE.toNanos() / 2);
    }

    @Test
    void aFailedRequestEndsTheOpenLoop() {
        OpenLoop.Request fails = new OpenLoop.Request(Mono.error(new IOException("refused")), nanos -> {});

        assertThatThrownBy(() -> OpenLoop.run(1, 1_000, number -> fails)).hasMessageContaining("refused");
    }

    private static TailResult result(long millis) {
        Histogram latencies = new Histogram(3);
        latencies.recordValue(millis * 1_000_000);
        LatencySeries series = LatencySeries.parse("5000 0 0");
        series.add(1, millis * 1_000_000);
        series.add(1, 1);
        List<Activity> work = List.of(
                new Activity(Activity.Kind.BACKUP, 0, 6_000, 9_000, 1),
                new Activity(Activity.Kind.FULL_GC, 0, 1_000, 2_000, 1));
        return new TailResult(
                latencies,
                latencies,
                Map.of(TailResult.Figure.FULL_COLLECTIONS, millis - 10.0),
                Map.of(SteadyState.Check.BACKUP, millis < 100),
                new TailResult.Timeline(series, LatencySeries.parse(series.toString()), work));
    }

    @Test
    void theTableShowsFailedChecksAndInventsNoFigures() {
        Map<String, List<TailResult>> results = new LinkedHashMap<>();
        results.put("old", List.of(result(10), result(10)));
        results.put("new", List.of(result(10), result(100)));

        assertThat(TailResult.table(results))
                .contains(
                        "| a whole backup was in the window | yes | NO in 1 of 2 |",
                        "| the undo log was full | - | - |",
                        "| one data directory, MB | - | - |",
                        "| full collections of all servers | 0.00 | 45 |");
    }

    @Test
    void theTimelineShowsEachSecondsLongestLatencyAndOnlyTheWindowsWork() {
        assertThat(TimelinePlot.svg(Map.of("new", List.of(result(100)))))
                .contains("225.0,160.0 675.0,80.0", "<rect x=\"450.0\" y=\"196\" width=\"450.0\"")
                .containsOnlyOnce("<rect x=");
    }

    @Test
    void anotherJvmHasAHomeOrOptionsOrBoth() {
        Path home = ServerJvm.OWN.home();

        assertThat(ServerJvm.parse("jvm:" + home)).isEqualTo(ServerJvm.OWN);
        assertThat(ServerJvm.parse("jvm:-Xms1g  -Xint"))
                .isEqualTo(ServerJvm.parse("jvm:" + home + " -Xms1g -Xint"))
                .isEqualTo(new ServerJvm(home, List.of("-Xms1g", "-Xint")));
    }

    @Test
    void ratiosAreTakenWithinEachLaunchAndNamesStayText() {
        Map<String, List<TailResult>> results = new LinkedHashMap<>();
        results.put("<old>", List.of(result(10), result(40), result(100)));
        results.put("new", List.of(result(5), result(10), result(100)));

        assertThat(TailResult.table(results)).contains("| set p99, ms | 40 | 10: 0.50 (0.25 to 1.00) |");
        // 10 ms is the middle of the axis from 0.1 to 1,000 ms.
        assertThat(PercentilePlot.svg(results)).contains(">&lt;old></text>", "points=\"0.0,110.0 ");
    }

    @Test
    void aProxyDelaysBothDirectionsAndPassesOnTheEnd() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket listener = new ServerSocket(0, 1, loopback);
                DelayProxies proxies = new DelayProxies(PAUSE);
                Socket client = new Socket(loopback, proxies.to(listener.getLocalPort()))) {
            client.setSoTimeout((int) SOON.toMillis());
            long began = System.nanoTime();
            client.getOutputStream().write(7);
            try (Socket server = listener.accept()) {
                server.getOutputStream().write(server.getInputStream().read() + 1);
            }

            assertThat(client.getInputStream().readAllBytes()).containsExactly(8);
            assertThat(System.nanoTime() - began).isGreaterThan(2 * PAUSE.toNanos());
        }
    }
}
