package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.health.DiskSpaceLevel;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.journal.Journal;
import io.fluxkeeper.core.journal.JournalBatch;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends batches to the journal with group commit: all queued batches share one fsync and one notification. No timer
 * is needed, because batches accumulate while the disk is busy. Any journal failure ends this thread and stops the
 * peer.
 *
 * <p>The queue needs no limit of its own, because consensus limits how far a peer can run ahead of its disk. A leader
 * stops proposing while too many bytes are undelivered, and it delivers an entry only after this thread has made the
 * entry durable. A follower first receives a synchronization of bounded size. After that, the leader sends it at most
 * one flow-control window beyond the entries that the follower has acknowledged as durable.
 */
public final class JournalThread implements WorkerThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(JournalThread.class);

    /**
     * When free space is less than this many bytes above {@code journal.freeBytesMin}, the journal thread checks it
     * more often. The space below that minimum is reserved for deletes, and fast writers could otherwise use it up
     * between two checks.
     */
    private static final long NEAR_FLOOR_BYTES = 1L << 30;

    /**
     * While the journal is being written and free space is near {@code journal.freeBytesMin}, the interval between
     * space checks is divided by this number.
     */
    private static final int NEAR_FLOOR_CHECKS = 20;

    private static final Duration FILE_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Journal journal;
    private final Mailbox mailbox;
    private final Settings settings;
    private final Timer fsyncs;
    private final RecentTimes appends;
    private final DistributionSummary batchesPerFsync;
    private final WorkerThread thread;
    private final StallHistory longAppends = new StallHistory();

    /** The batches that are waiting to be appended. Filled by the replica thread and drained by this thread. */
    private final ConcurrentLinkedQueue<JournalBatch> queue = new ConcurrentLinkedQueue<>();

    private final AtomicInteger waiting = new AtomicInteger();
    /**
     * The zxid up to which the journal should be trimmed next. A newer request replaces an older one. Set by the
     * replica thread, consumed by the journal thread.
     */
    private final AtomicReference<@Nullable Zxid> trim = new AtomicReference<>();
    /** The last transaction known to be committed. Written by the replica thread. */
    private volatile Zxid committed;
    /** The ensemble id once it is durable on this peer, or else 0. Written by this thread, read by any. */
    private volatile long ensembleId;
    /** The free disk space, or -1 before the first check. Written by this thread and read for metrics. */
    private final AtomicLong freeBytes;
    /** Whether to discard queued batches on stop, as a crash would. Written by the thread that kills the peer. */
    private volatile boolean killed;

    /** The zxid at which the state was found to have diverged, or null. Written by the replica thread. */
    private volatile @Nullable Zxid divergedAt;

    private boolean failed;

    /** The result of the last check of free space. Written by this thread, read by any. */
    private volatile DiskSpaceLevel diskSpace = DiskSpaceLevel.PLENTY;

    private boolean idleDue = true;
    private long idleAtNanos;
    private long spaceCheckAtNanos = System.nanoTime();
    private long fileCheckAtNanos = System.nanoTime() + FILE_CHECK_INTERVAL.toNanos();

    /**
     * Creates the thread without starting it.
     *
     * @param committed the last transaction known to be committed at startup
     * @param ensembleId the ensemble id in the journal at startup, or 0 if there was none
     */
    public JournalThread(
            Journal journal,
            Mailbox mailbox,
            Zxid committed,
            long ensembleId,
            Settings settings,
            PeerMeters meters,
            PeerFailure failure) {
        this.journal = journal;
        this.mailbox = mailbox;
        this.committed = committed;
        this.ensembleId = ensembleId;
        this.settings = settings;
        this.fsyncs = meters.timer("fluxkeeper.journal.append", "Time to write and fsync the queued batches");
        this.appends = meters.journalAppends();
        this.freeBytes = meters.diskFreeBytes();
        this.batchesPerFsync = meters.summary("fluxkeeper.journal.batches", "Batches made durable by one fsync");
        meters.gauge("fluxkeeper.journal.waiting", "Batches waiting for the journal thread", waiting::get);
        meters.gauge("fluxkeeper.disk.free.bytes", "Free space on the journal's file system", freeBytes::get);
        thread = new WorkerThread("fluxkeeper-journal", this, failure);
    }

    public void start() {
        thread.start();
    }

    public void append(JournalBatch batch) {
        waiting.incrementAndGet();
        queue.add(batch);
        thread.wake();
    }

    /** Recent slow appends, including their fsync. */
    public StallHistory longAppends() {
        return longAppends;
    }

    /** Allows the journal to delete the segments whose entries are all at or before {@code zxid}. */
    public void trim(Zxid zxid) {
        trim.set(zxid);
        thread.wake();
    }

    /**
     * Records that everything up to {@code zxid} is committed and applied. Does not wake the thread, because the
     * position is persisted only when the journal is idle.
     */
    public void committed(Zxid zxid) {
        committed = zxid;
    }

    /**
     * Durably records that the state at {@code zxid} differs from the quorum's, and then fails with
     * {@link StateDivergedException}, which stops the peer.
     */
    public void distrustState(Zxid zxid) {
        divergedAt = zxid;
        thread.wake();
    }

    /** Appends the queued batches, writes the committed position and closes the journal. */
    public CompletableFuture<Void> stop() {
        thread.stop();
        return thread.ended();
    }

    /** Closes the journal and discards the queued batches, as a crash would. */
    public CompletableFuture<Void> kill() {
        killed = true;
        return stop();
    }

    @Override
    public long runOnce() throws IOException {
        if (killed) {
            return WorkerThread.UNTIL_WOKEN;
        }
        try {
            return appendOrIdle();
        } catch (IOException | RuntimeException | Error broken) {
            failed = true; // after this the journal must not be written again
            throw broken;
        }
    }

    private long appendOrIdle() throws IOException {
        Zxid diverged = divergedAt;
        if (diverged != null) {
            journal.distrustState();
            throw new StateDivergedException(diverged);
        }
        List<JournalBatch> batches = drainQueue();
        if (!batches.isEmpty()) {
            append(batches);
        }
        Zxid trimTo = trim.getAndSet(null);
        if (trimTo != null) {
            journal.trim(trimTo);
        }
        long now = System.nanoTime();
        if (now - spaceCheckAtNanos >= 0 || !batches.isEmpty() && isEarlyCheckDue(now)) {
            spaceCheckAtNanos = now + settings.spaceCheckInterval().toNanos();
            checkSpace();
        }
        if (now - fileCheckAtNanos >= 0) {
            fileCheckAtNanos = now + FILE_CHECK_INTERVAL.toNanos();
            recreateDeleted();
        }
        if (idleDue && queue.isEmpty() && now - idleAtNanos >= 0) {
            journal.idle(committed);
            idleDue = false;
        }
        return parkNanos(now);
    }

    private void recreateDeleted() throws IOException {
        List<String> recreated = journal.recreateDeleted();
        if (!recreated.isEmpty()) {
            LOG.warn(
                    "Files were deleted from the data directory, and have been written again: {}."
                            + " If the journal was deleted too, keep this peer running until the next write has"
                            + " created a new one. Exclude the data directory from cleanup jobs",
                    String.join(", ", recreated));
        }
    }

    private boolean isEarlyCheckDue(long now) {
        long interval = settings.spaceCheckInterval().toNanos();
        long sinceLast = now - (spaceCheckAtNanos - interval);
        return sinceLast >= interval / NEAR_FLOOR_CHECKS
                && freeBytes.get() - settings.freeBytesMin() < NEAR_FLOOR_BYTES;
    }

    private List<JournalBatch> drainQueue() {
        List<JournalBatch> batches = new ArrayList<>();
        for (JournalBatch batch = queue.poll(); batch != null; batch = queue.poll()) {
            batches.add(batch);
        }
        waiting.addAndGet(-batches.size());
        return batches;
    }

    private void append(List<JournalBatch> batches) throws IOException {
        long start = System.nanoTime();
        journal.append(batches);
        long end = System.nanoTime();
        longAppends.add(start, end);
        long last = batches.get(batches.size() - 1).number();
        mailbox.internal(new ReplicaInput.Consensus(new Input.Persisted(last)));
        noteMembership(batches);
        fsyncs.record(Duration.ofNanos(end - start));
        appends.add(end - start);
        batchesPerFsync.record(batches.size());
        idleDue = true;
        idleAtNanos = end + settings.idleAfter().toNanos();
    }

    private void noteMembership(List<JournalBatch> batches) {
        for (JournalBatch batch : batches) {
            for (DurableRecord record : batch.records()) {
                if (record instanceof DurableRecord.MembershipMark mark) {
                    ensembleId = mark.ensembleId();
                }
            }
        }
    }

    /** The ensemble id once it is durable on this peer, or else 0. */
    public long ensembleId() {
        return ensembleId;
    }

    /** The free space above {@code journal.freeBytesMin}. It is 0 only while writes are rejected for lack of space. */
    public long spareDiskBytes() {
        return diskSpace == DiskSpaceLevel.PLENTY ? Math.max(1, freeBytes.get() - settings.freeBytesMin()) : 0;
    }

    private void checkSpace() throws IOException {
        long free = journal.freeBytes();
        freeBytes.set(free);
        long floor = settings.freeBytesMin();
        if (floor > 0) {
            mailbox.internal(new ReplicaInput.FreeSpace(free, floor));
        }
        DiskSpaceLevel now = diskSpace.next(free, floor);
        if (now == diskSpace) {
            return;
        }
        diskSpace = now;
        mailbox.internal(new ReplicaInput.DiskSpace(now));
        switch (now) {
            case PLENTY -> LOG.info("{} bytes are free in the data directory: this peer accepts writes again", free);
            case LOW ->
                LOG.warn(
                        "{} bytes are free in the data directory, less than journal.freeBytesMin ({}): this peer accepts no"
                                + " writes except deletes until free space is 25% above that minimum",
                        free, floor);
            case NONE ->
                LOG.warn(
                        "{} bytes are free in the data directory, less than half of journal.freeBytesMin ({}): this peer does"
                                + " not accept log entries from the leader until disk space is freed",
                        free,
                        floor);
        }
    }

    private long parkNanos(long now) {
        long untilSpaceCheck = spaceCheckAtNanos - now;
        long rest = idleDue ? Math.min(idleAtNanos - now, untilSpaceCheck) : untilSpaceCheck;
        return Math.max(1, rest);
    }

    @Override
    public void end() throws IOException {
        if (!failed && !killed) {
            journal.idle(committed);
        }
        journal.close();
    }

    /**
     * The journal thread's intervals and its minimum of free disk space.
     *
     * @param idleAfter the idle time after which the committed position is persisted
     * @param spaceCheckInterval how often free space is checked
     * @param freeBytesMin the minimum free space, or 0 for none. Below it, all writes except deletes are rejected;
     *     below half of it, entries from the leader are not accepted either
     */
    public record Settings(Duration idleAfter, Duration spaceCheckInterval, long freeBytesMin) {
        public static final Settings DEFAULT = new Settings(Duration.ofMillis(100), Duration.ofSeconds(1), 256L << 20);
    }
}
