package io.fluxkeeper.server.audit;

import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.server.loop.WorkerThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes log lines on behalf of threads that must not block on the disk. Clients get back-pressure while there is a
 * backlog (see {@link AuditTrail#hasCapacity}), so their lines are dropped only if the disk hangs. Dropped lines are
 * counted and reported.
 */
public final class LogThread implements WorkerThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(LogThread.class);

    /**
     * When the queued log lines reach this many bytes, clients get back-pressure. If the disk also hangs, further lines
     * are dropped.
     */
    static final long BACKLOG_BYTES = MemoryBudgets.ofThisJvm().auditBacklog();

    /**
     * The backlog size above which lines are dropped even if the disk is working. This limit applies only to lines that
     * back-pressure cannot slow down, such as those for expired sessions.
     */
    private static final long BACKLOG_BYTES_MAX = 4 * BACKLOG_BYTES;

    /** The heap size of a queued log line, excluding the znode path in that line. */
    static final int LINE_BYTES = 200;

    /** The disk is considered hung if one line takes longer than this. */
    private static final Duration HANGS_AFTER = Duration.ofSeconds(5);

    private static final int LINES_PER_BATCH = 10_000;
    private static final long IDLE = Long.MIN_VALUE;

    private record QueuedLine(Runnable write, long bytes) {}

    /** The minimum interval between reports of dropped lines. */
    private static final long REPORT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a stopping peer waits for queued lines to be written. */
    private static final Duration FLUSH_MAX = Duration.ofSeconds(3);

    private final ConcurrentLinkedQueue<QueuedLine> lines = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final long hangsAfterNanos;
    private final AtomicLong dropped = new AtomicLong();
    private final LongConsumer whenDropped;
    private final WorkerThread thread;
    private final AtomicBoolean started = new AtomicBoolean();

    private volatile long lineStartNanos = IDLE;

    /** The number of dropped lines that have been reported. Confined to the log thread. */
    private long reportedDrops;

    /** When dropped lines were last reported. Confined to the log thread. */
    private long reportedAtNanos = System.nanoTime() - REPORT_INTERVAL_NANOS;

    /**
     * Creates a log thread. The thread starts when the first line is queued.
     *
     * @param whenDropped called on the log thread with the number of lines dropped since the last call
     */
    LogThread(LongConsumer whenDropped) {
        this(whenDropped, HANGS_AFTER);
    }

    LogThread(LongConsumer whenDropped, Duration hangsAfter) {
        this.hangsAfterNanos = hangsAfter.toNanos();
        this.whenDropped = whenDropped;
        this.thread = new WorkerThread(
                "fluxkeeper-log",
                this,
                (part, broken) -> LOG.error("thread {} has failed, and will write no more log lines", part, broken));
    }

    /** Creates a log thread that does not report dropped lines. */
    LogThread() {
        this(count -> {});
    }

    /**
     * Queues a line. Thread-safe and non-blocking.
     *
     * @param line the task that writes the line
     */
    void write(Runnable line) {
        write(line, LINE_BYTES, false);
    }

    /**
     * Queues a line, or drops it if the backlog is too large.
     *
     * @param bytes the heap size of the queued line
     * @param admitted whether the line's request passed {@link AuditTrail#hasCapacity}; such lines are dropped only if
     *     the disk hangs
     * @return false if the line was dropped
     */
    boolean write(Runnable line, long bytes, boolean admitted) {
        long after = waitingBytes.addAndGet(bytes);
        boolean drop = after > BACKLOG_BYTES && (isDiskHung() || (!admitted && after > BACKLOG_BYTES_MAX));
        if (drop) {
            waitingBytes.addAndGet(-bytes);
            dropped.incrementAndGet();
        } else {
            lines.add(new QueuedLine(line, bytes));
        }
        if (!started.get() && started.compareAndSet(false, true)) { // started lazily: many peers never write a line
            thread.start();
        }
        thread.wake();
        return !drop;
    }

    long waitingBytes() {
        return waitingBytes.get();
    }

    boolean isDiskHung() {
        long start = lineStartNanos;
        return start != IDLE && System.nanoTime() - start > hangsAfterNanos;
    }

    /** The total number of dropped lines. */
    long dropped() {
        return dropped.get();
    }

    /**
     * Writes one batch of queued log lines and then reports any dropped lines. The batch is limited in size, so that a
     * queue that never empties cannot postpone the report forever.
     */
    @Override
    public long runOnce() {
        for (int left = LINES_PER_BATCH; left > 0; left--) {
            QueuedLine line = lines.poll();
            if (line == null) {
                break;
            }
            lineStartNanos = System.nanoTime();
            run(line.write);
            lineStartNanos = IDLE;
            waitingBytes.addAndGet(-line.bytes);
        }
        long rest = reportDropped(false);
        return lines.isEmpty() ? rest : 0;
    }

    private static void run(Runnable line) {
        try {
            line.run();
            // One failed line must not prevent the other lines from being written.
        } catch (RuntimeException defect) {
            LOG.error("could not write an entry to the audit log or the slow request log", defect);
        }
    }

    /** Reports dropped lines if a report is due, and returns the nanoseconds that the thread may park. */
    private long reportDropped(boolean last) {
        long count = dropped.get() - reportedDrops;
        if (count == 0) {
            return WorkerThread.UNTIL_WOKEN;
        }
        long since = System.nanoTime() - reportedAtNanos;
        if (since < REPORT_INTERVAL_NANOS && !last) {
            return REPORT_INTERVAL_NANOS - since;
        }
        reportedDrops += count;
        reportedAtNanos = System.nanoTime();
        whenDropped.accept(count);
        return WorkerThread.UNTIL_WOKEN;
    }

    @Override
    public void end() {
        for (int left = lines.size(); left > 0; left -= LINES_PER_BATCH) {
            long _ = runOnce();
        }
        reportDropped(true);
    }

    /** Stops the thread after it has written the queued lines, or gives up waiting after a timeout. */
    CompletableFuture<Void> stop() {
        thread.stop();
        if (!started.get()) {
            return CompletableFuture.completedFuture(null);
        }
        return thread.ended().copy().completeOnTimeout(null, FLUSH_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
}
