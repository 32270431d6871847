package io.fluxkeeper.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.fluxkeeper.samples.benchmark.LoadProcess.Answer;
import io.fluxkeeper.samples.benchmark.RunningService.Launch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComparisonTest {
    private static Histogram latencies(long millis, long count) {
        Histogram latencies = new Histogram(3);
        latencies.recordValueWithCount(millis * 1_000_000, count);
        return latencies;
    }

    private static Launch launch(double... rates) {
        List<Double> rounds = java.util.Arrays.stream(rates).boxed().toList();
        return new Launch(
                rounds,
                latencies(2, 1_000),
                20,
                900 / rates[0],
                3,
                0.5,
                900,
                List.of(300L, 310L, 320L),
                1_200,
                rates[0]);
    }

    @Test
    void ratiosPairAdjacentRoundsAndTheMedianSpansAllLaunches() {
        Options options = Options.parse("--workload", "set");
        List<Launch> first = List.of(launch(10, 100), launch(10, 10), launch(20, 20));
        List<Launch> second = List.of(launch(20, 200), launch(10, 10), launch(60, 60));

        List<String> lines = new ArrayList<>(ComparisonTable.header());
        lines.addAll(ComparisonTable.rows(options, List.of("ZooKeeper", "Fluxkeeper"), List.of(first, second)));

        assertThat(lines)
                .last()
                .isEqualTo(
                        "| set, 100, 12 / 240 | Fluxkeeper | 60 | 10 to 110 | 2.00 (1.00 to 3.00) | 2.00 | 2.00 | 20.0 | 45.0"
                                + " | 3.0 | 0.50 | 900 | 300 / 310 / 320 | 0.50 (0.33 to 1.00) | 1,200 | 60 |");
        assertThat(lines)
                .extracting(line -> line.chars().filter(c -> c == '|').count())
                .containsOnly(17L);
    }

    @Test
    void barsAreScaledToTheFastestServiceAndLabelledWithTheirRatioToTheFirst() {
        Map<String, Double> rates = new LinkedHashMap<>();
        rates.put("ZooKeeper", 1_000.0);
        rates.put("A <build>", 4_000.0);

        assertThat(RatePlot.svg(List.of(new RatePlot.Group("get", rates))))
                .containsSubsequence(
                        "width=\"100\"", ">1,000/s (1.0×)<", "width=\"400\"", "A &lt;build>", ">4,000/s (4.0×)<");
    }

    @Test
    void startCostsAreComparedWithinEachLaunch() {
        List<StartCost> first = List.of(new StartCost(1, 90, 1), new StartCost(2, 90, 2));
        List<StartCost> second = List.of(new StartCost(2, 100, 0.5), new StartCost(2, 120, 1));

        assertThat(ComparisonTable.starts(List.of("a", "b"), List.of(first, second)))
                .last()
                .isEqualTo(
                        "| b | 2.00 (2.00 to 2.00) | 1.50 (1.00 to 2.00) | 110 | 0.75 (0.50 to 1.00) | 0.50 (0.50 to 0.50) |");
    }

    @Test
    void shippedPlanStartsWithSingleWritesOnTheFreshEnsemble() {
        assertThat(Plan.stages(Options.parse("--plan", "all.plan")))
                .map(ComparisonTable::label)
                .startsWith("single, 100, 3 / 1, no warm-up")
                .contains("single, 100, 3 / 1", "lock, 100, 3 / 3", "set, 20,000, 12 / 240");
    }

    @Test
    void theChartTellsTheRowsOfAPlanApart() {
        for (String plan : List.of("quick.plan", "large.plan")) {
            assertThat(Plan.stages(Options.parse("--plan", plan)))
                    .map(ComparisonTable::title)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void recipesPlanEndsWithTheWorkloadThatLeavesPathsToDelete() {
        assertThat(Plan.stages(Options.parse("--plan", "recipes.plan")))
                .map(ComparisonTable::label)
                .containsExactly("lock, 100, 3 / 3", "queue, 100, 20 / 100", "paths, 100, 12 / 240");
    }

    @Test
    void planRejectsOptionsThatWouldBeIgnored(@TempDir Path directory) throws IOException {
        String plan = Files.writeString(directory.resolve("plan"), "--workload set --launches 2")
                .toString();

        assertThatThrownBy(() -> Plan.stages(Options.parse("--plan", plan)))
                .hasMessage("--plan: in '--workload set --launches 2': --launches must be on the command line");
        assertThatThrownBy(() -> Plan.stages(Options.parse("--plan", plan, "--keys", "5")))
                .hasMessage("with --plan, --keys must be set in the plan file");
    }

    @Test
    void loadGeneratorAllocatesItsHeapAtTheStartUnlessItIsLarge() {
        assertThat(LoadChild.heapOptions("256m")).contains("-Xmx256m", "-Xms262144k");
        assertThat(LoadChild.heapOptions("8G")).contains("-Xmx8G", "-Xms524288k");
    }

    @Test
    void protobufFieldsAreTaggedAndLengthPrefixed() {
        assertThat(new ProtobufMessage().add(1, 300).add(2, "ab").toBytes())
                .containsExactly(0x08, 0xac, 0x02, 0x12, 2, 'a', 'b');
    }

    @Test
    void parsesPausesFromTheGcLog(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("gc.log");
        Files.writeString(file, """
                [0.006s][info][gc] Using G1
                [1.515s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 24M->4M(512M) 1.500ms
                [1.900s][info][gc] GC(1) Concurrent Mark Cycle 12.345ms
                """);
        GcLog log = new GcLog(file);

        assertThat(log.drain().pauses()).map(GcLog.Pause::millis).containsExactly(1.5);
        assertThat(log.drain().pauses()).as("counted once").isEmpty();
        Files.writeString(
                file,
                "[2.1s][info][gc] GC(2) Pause Full (System.gc()) 9M->4M(20M) 30.250ms\n",
                StandardOpenOption.APPEND);
        assertThat(log.drain().pauses()).map(GcLog.Pause::millis).containsExactly(30.25);
    }

    @Test
    void loadResultRoundTripsThroughText() {
        Answer answer = Answer.parse(new Answer(1_500_000, latencies(7, 30)).toString());

        assertThat(answer.nanos()).isEqualTo(1_500_000);
        assertThat(answer.latencies().getTotalCount()).isEqualTo(30);
        assertThat(answer.latencies().getMaxValue() / 1e6).isCloseTo(7, within(0.01));
    }

    @Test
    void writtenBytesComeFromBlockDeviceStatistics() {
        assertThat(DiskCounter.writtenBytes("   39  87  170  84  37  34  8  11  0  63  17\n"))
                .isEqualTo(4_096);
        assertThat(DiskCounter.nameOf(0x11_032cL)).isEqualTo("259:300");
    }

    @Test
    void invalidAgainstOptionIsRejectedWithTheAllowedValues(@TempDir Path directory) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] args = {"--workload", "get", "--against", directory.toString()};

        int code = Benchmark.run(args, System.out, new PrintStream(err, true, StandardCharsets.UTF_8));

        assertThat(code).isEqualTo(1);
        assertThat(err.toString(StandardCharsets.UTF_8))
                .isEqualTo(
                        "benchmark: failed: --against must be 'zookeeper', 'etcd', 'secret' or the directory of another"
                                + " Fluxkeeper build; cannot find " + directory
                                + "/rsocket-server/target/fluxkeeper-server.jar\n");
    }
}
