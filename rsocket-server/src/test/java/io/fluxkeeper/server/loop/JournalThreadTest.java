package io.fluxkeeper.server.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournalThreadTest {
    private static final Zxid COMMITTED = Zxid.of(1, 7);

    private final FakeJournal journal = new FakeJournal();
    private final RecordingMailbox mailbox = new RecordingMailbox();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private JournalThread thread;

    @BeforeEach
    void start() {
        thread = new JournalThread(
                journal,
                mailbox,
                COMMITTED,
                0,
                new JournalThread.Settings(Duration.ofMillis(5), Duration.ofMillis(5), 1_000),
                new PeerMeters(registry, 1),
                (part, cause) -> failures.add(part + ": " + cause.getMessage()));
        thread.start();
        await().until(() -> journal.calls.contains("idle 1:7"));
        journal.calls.clear();
    }

    @AfterEach
    void stop() {
        journal.appendsAllowed.release(1_000);
        await().until(thread.stop()::isDone);
    }

    @Test
    void groupCommitsQueuedBatchesWithOneFsyncAndOneNotification() {
        journal.appendsAllowed.drainPermits();
        append(1);
        await().until(() -> journal.calls.contains("append 1"));
        for (int number = 2; number <= 20; number++) {
            append(number);
        }
        assertThat(reports()).isEmpty();
        journal.appendsAllowed.release(2);

        await().until(() -> reports().size() == 2);

        assertThat(reports()).containsExactly(persisted(1), persisted(20));
        assertThat(journal.calls.get(1)).isEqualTo("append 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20");
        await().untilAsserted(() -> assertThat(
                        registry.get("fluxkeeper.journal.append").timer().count())
                .isEqualTo(2));
        assertThat(registry.get("fluxkeeper.journal.waiting").gauge().value()).isZero();
    }

    @Test
    void persistsTheCommittedZxidWhenIdle() {
        thread.committed(Zxid.of(1, 9));
        append(1);

        await().until(() -> journal.calls.contains("idle 1:9"));

        assertThat(journal.calls).containsSubsequence("append 1", "idle 1:9");
    }

    @Test
    void exposesTheEnsembleIdOnlyOnceItIsDurable() {
        journal.appendsAllowed.drainPermits();
        DurableRecord mark = new DurableRecord.MembershipMark(Membership.FOUNDED, 42);
        thread.append(new JournalBatch(1, Zxid.ZERO, List.of(mark)));
        await().until(() -> journal.calls.contains("append 1"));
        assertThat(thread.ensembleId()).isZero();

        journal.appendsAllowed.release();

        await().until(() -> thread.ensembleId() == 42);
    }

    @Test
    void trimsTheJournalOnRequest() {
        thread.trim(Zxid.of(1, 3));

        await().until(() -> journal.calls.contains("trim 1:3"));
    }

    @Test
    void reportsLowDiskOnceAndRecoveryAt125PercentOfTheMinimum() {
        journal.freeBytes = 999;
        await().until(() -> !reports().isEmpty());
        journal.freeBytes = 1_100; // above the minimum, but below the recovery threshold
        awaitThatItHasLooked(1_100);
        assertThat(reports()).containsExactly(new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW));

        journal.freeBytes = 1_250;
        await().until(() -> reports().size() == 2);
        assertThat(reports().get(1)).isEqualTo(new ReplicaInput.DiskSpace(DiskSpaceLevel.PLENTY));

        journal.freeBytes = 1_001;
        awaitThatItHasLooked(1_001);
        assertThat(reports()).hasSize(2);
    }

    @Test
    void reportsFullDiskBelowHalfTheMinimumAndRecoversWithHysteresis() {
        journal.freeBytes = 499;
        await().until(() -> !reports().isEmpty());
        journal.freeBytes = 610;
        awaitThatItHasLooked(610);
        assertThat(reports()).containsExactly(new ReplicaInput.DiskSpace(DiskSpaceLevel.NONE));

        journal.freeBytes = 625;
        await().until(() -> reports().size() == 2);
        journal.freeBytes = 500;
        awaitThatItHasLooked(500);
        journal.freeBytes = 1_250;
        await().until(() -> reports().size() == 3);

        assertThat(reports().subList(1, 3))
                .containsExactly(
                        new ReplicaInput.DiskSpace(DiskSpaceLevel.LOW),
                        new ReplicaInput.DiskSpace(DiskSpaceLevel.PLENTY));
    }

    @Test
    void aMeasurementPrecedesTheLevelThatItCauses() {
        journal.freeBytes = 499;

        await().until(() -> !reports().isEmpty());

        assertThat(mailbox.inputs())
                .containsSequence(
                        new ReplicaInput.FreeSpace(499, 1_000), new ReplicaInput.DiskSpace(DiskSpaceLevel.NONE));
    }

    @Test
    void recordsDivergedStateAndStops() {
        thread.distrustState(Zxid.of(1, 128));
        await().until(() -> !failures.isEmpty());
        append(1);
        await().until(thread.stop()::isDone);

        assertThat(journal.calls).contains("distrust").noneMatch(call -> call.startsWith("append"));
        assertThat(failures)
                .containsExactly(
                        "fluxkeeper-journal: this peer's state at 1:128 differs from that of a quorum; restart this peer"
                                + " to fetch a snapshot from the others. Please report this");
    }

    @Test
    void endsAtTheFirstFailureAndNeverWritesAgain() {
        journal.fails = true;
        append(1);
        await().until(() -> !failures.isEmpty());
        append(2);
        await().until(thread.stop()::isDone);

        assertThat(failures).containsExactly("fluxkeeper-journal: Input/output error");
        assertThat(journal.calls).containsExactly("append 1", "close");
        assertThat(reports()).isEmpty();
    }

    @Test
    void appendsPendingBatchesBeforeStopping() {
        journal.appendsAllowed.drainPermits();
        append(1);
        await().until(() -> journal.calls.contains("append 1"));
        append(2);
        CompletableFuture<Void> ended = thread.stop();
        journal.appendsAllowed.release(2);

        await().until(ended::isDone);

        assertThat(journal.calls).startsWith("append 1", "append 2", "idle 1:7").endsWith("close");
    }

    @Test
    void dropsPendingBatchesWhenKilled() {
        journal.appendsAllowed.drainPermits();
        append(1);
        await().until(() -> journal.calls.contains("append 1"));
        append(2);
        CompletableFuture<Void> ended = thread.kill();
        journal.appendsAllowed.release(2);

        await().until(ended::isDone);

        assertThat(journal.calls).containsExactly("append 1", "close");
    }

    private void append(long number) {
        thread.append(new JournalBatch(number, Zxid.ZERO, List.of()));
    }

    private void awaitThatItHasLooked(long freeBytes) {
        await().until(() -> registry.get("fluxkeeper.disk.free.bytes").gauge().value() == freeBytes);
    }

    private static ReplicaInput persisted(long batch) {
        return new ReplicaInput.Consensus(new Input.Persisted(batch));
    }

    /** The inputs without the measurements, which arrive all the time. */
    private List<ReplicaInput> reports() {
        return mailbox.inputs().stream()
                .filter(input -> !(input instanceof ReplicaInput.FreeSpace))
                .toList();
    }
}
