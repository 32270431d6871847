package io.fluxkeeper.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.samples.benchmark.SteadyState.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How {@link Tail} reaches and observes the steady state. */
class SteadyStateTest {
    @TempDir
    Path directory;

    private record Peer(Path directory, Iterator<LogStarts> answers) implements ServerProbe {
        @Override
        public Counters counters() {
            return Counters.ZERO;
        }

        @Override
        public Optional<LogStarts> logStarts() {
            return Optional.of(answers.next());
        }

        @Override
        public long backUp() throws IOException {
            throw new IOException("refused");
        }
    }

    private Peer peer(String laterUndoLog, String laterChangeLog) {
        return new Peer(
                directory,
                List.of(
                                new ServerProbe.LogStarts("1:1", "1:1"),
                                new ServerProbe.LogStarts(laterUndoLog, laterChangeLog))
                        .iterator());
    }

    @Test
    void theTreeComesInMultisOf500WithOneBlobInAHundred() {
        TailTree tree = new TailTree(1_200);

        assertThat(tree.leaves().map(List::size).collectList().block()).containsExactly(500, 500, 200);
        assertThat(IntStream.range(0, 1_200).filter(key -> TailTree.value(key).length >= 512))
                .hasSize(12);
        assertThat(tree.burst().blockFirst())
                .hasSize(500)
                .isEqualTo(tree.burst().blockFirst());
    }

    @Test
    void aLogIsFullOnceEveryPeerHasDroppedEntries() throws IOException {
        assertThat(new SteadyState(List.of(peer("1:5", "1:9"), peer("1:1", "1:9"))).checkLogs())
                .isEqualTo(Map.of(Check.UNDO_LOG, false, Check.CHANGE_LOG, true));
    }

    @Test
    void aStateFileIsLevelOnceLoadNoLongerGrowsIt() throws IOException {
        SteadyState state = new SteadyState(List.of(peer("", "")));
        Path file = Files.write(directory.resolve("state-0.mv"), new byte[1_000]);
        state.sampleFiles(0);
        Files.write(file, new byte[1_020]);

        assertThat(state.sampleFiles(60)).isFalse();
        assertThat(state.sampleFiles(0)).isFalse();
        assertThat(state.sampleFiles(60)).isTrue();
    }

    @Test
    void aPassLastsThroughItsRestsAndBeginsOnlyOnce() {
        ActivityLog log = new ActivityLog(2, 0);
        log.add(new ServerProbe.Counters(1, 0, 0, 0), 1_000);
        assertThat(log.drain().passesBegun()).isOne();

        log.add(new ServerProbe.Counters(1, 0, 0, 0), 2_000);
        log.add(new ServerProbe.Counters(9, 1, 0, 0), 3_000);
        log.add(FluxkeeperProbe.parseCounters("""
                fluxkeeper_scrub_step_seconds_count{peer="3"} 9
                fluxkeeper_scrub_passes_total{peer="3"} 1.0
                fluxkeeper_store_commit_seconds_sum{peer="3"} 0.25
                """), 4_000);

        List<Activity> work = List.of(
                new Activity(Activity.Kind.SCRUBBER, 2, 1_000, 2_000, 1),
                new Activity(Activity.Kind.SCRUBBER, 2, 2_000, 3_000, 1),
                new Activity(Activity.Kind.CHECKPOINT, 2, 3_000, 4_000, 0.25));
        assertThat(log.drain()).isEqualTo(new ActivityLog.Summary(work, 0, 1, 0));
        assertThat(log.nextPassMillis(Duration.ofSeconds(10))).isEqualTo(13_000);
    }

    @Test
    void aFailedBackupIsReported() throws InterruptedException {
        List<String> reports = new ArrayList<>();
        try (BackgroundWork work = new BackgroundWork(List.of(peer("", "")), Duration.ofHours(1))) {
            assertThat(BackgroundWork.awaitBackup(work.scheduleBackup(0, Duration.ZERO), reports::add))
                    .isEmpty();
        }
        assertThat(reports).singleElement().asString().contains("refused");
    }

    @Test
    void zooKeepersBackupIsItsNewestSnapshotAndTheLogsSince() throws IOException {
        Path files = Files.createDirectory(directory.resolve("version-2"));
        for (String name : List.of("snapshot.f", "snapshot.20", "log.1", "log.10", "log.22")) {
            Files.writeString(files.resolve(name), name);
        }

        assertThat(new ZooKeeperProbe(directory).backUp()).isEqualTo("snapshot.20log.10log.22".length());
    }

    @Test
    void theGcLogGivesPausesAndCountsEachAllocationOnce() throws IOException {
        Path file = Files.writeString(directory.resolve("gc.log"), """
                [1.0s][1000ms][info][gc] GC(0) Pause Young (Allocation Failure) 50M->10M(200M) 5.000ms
                [2.0s][2000ms][info][gc] GC(2) Pause Full (Allocation Failure) 70M->20M(200M) 90.000ms
                [2.0s][2001ms][info][gc] GC(1) Pause Young (Allocation Failure) 70M->20M(200M) 91.000ms
                [3.0s][3000ms][info][gc,phases] GC(3) y: Pause Mark Start 0.010ms
                [4.0s][4000ms][info][gc] GC(4) Pause Young (Allocation Failure) 80M->20M""");

        GcLog.Summary summary = new GcLog(file).drain();

        assertThat(summary.allocatedMegabytes()).isEqualTo(110);
        assertThat(summary.pauses())
                .hasSize(4)
                .filteredOn(GcLog.Pause::full)
                .containsExactly(new GcLog.Pause(2_000, 90, true));
    }
}
