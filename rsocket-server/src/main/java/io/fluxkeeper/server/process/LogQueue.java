package io.fluxkeeper.server.process;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The lines that wait for one log destination, and the thread that writes them. A full queue drops its oldest lines, because the
 * newest ones say why a process has stopped. Logback's {@code AsyncAppender} has no limit in bytes, and does not count what it drops.
 */
final class LogQueue {
    static final int LINES_MAX = 10_000;
    static final long BYTES_MAX = 2 << 20;

    private static final List<LogQueue> RUNNING = new CopyOnWriteArrayList<>();
    private static final AtomicLong DROPPED = new AtomicLong();

    /** Writes one line, and may block. */
    interface Write {
        void run() throws IOException;
    }

    private record Line(Write write, long bytes) {}

    private final LongConsumer reportDropped;

    // Guarded by this object's lock, which is never held during a write.
    private final ArrayDeque<Line> lines = new ArrayDeque<>();
    private long bytes;
    private long unreported;
    private boolean writing;
    private boolean closed;

    private LogQueue(LongConsumer reportDropped) {
        this.reportDropped = reportDropped;
    }

    static LogQueue start(String destination) {
        return start(
                destination,
                count -> LoggerFactory.getLogger(LogQueue.class)
                        .warn(
                                "{} log lines were dropped because {} was blocked, too slow or full",
                                count,
                                destination));
    }

    /** @param reportDropped called on the queue's thread once the destination accepts lines again */
    static LogQueue start(String destination, LongConsumer reportDropped) {
        LogQueue queue = new LogQueue(reportDropped);
        RUNNING.add(queue);
        Thread thread = new Thread(queue::writeUntilClosed, "fluxkeeper-log " + destination);
        thread.setDaemon(true);
        thread.start();
        return queue;
    }

    /** The lines that all queues of this process have dropped. */
    static long dropped() {
        return DROPPED.get();
    }

    /** Waits until all queues are written, or until that {@link System#nanoTime}. */
    static void flushAll(long deadlineNanos) {
        // Twice, because one queue's report of dropped lines goes to the others.
        for (int pass = 0; pass < 2; pass++) {
            for (LogQueue queue : RUNNING) {
                queue.flush(deadlineNanos);
            }
        }
    }

    /** Queues a line that takes this much heap. Never waits for the destination. */
    synchronized void add(Write write, long lineBytes) {
        if (closed || lineBytes > BYTES_MAX) {
            countDropped();
            return;
        }
        while (lines.size() == LINES_MAX || bytes + lineBytes > BYTES_MAX) {
            bytes -= lines.remove().bytes();
            countDropped();
        }
        lines.add(new Line(write, lineBytes));
        bytes += lineBytes;
        notifyAll();
    }

    private synchronized void countDropped() {
        unreported++;
        DROPPED.incrementAndGet();
    }

    /** Waits until the queue is at most half full. Only for a caller that has its own queue, and detects a hanging destination. */
    synchronized void awaitRoom() {
        try {
            while (!hasRoom()) {
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean hasRoom() {
        return lines.size() <= LINES_MAX / 2 && bytes <= BYTES_MAX / 2;
    }

    /** Returns whether all lines were written before that {@link System#nanoTime}. */
    synchronized boolean flush(long deadlineNanos) {
        try {
            while (writing || !lines.isEmpty()) {
                long left = deadlineNanos - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Ends the thread after the queued lines. */
    synchronized void close() {
        closed = true;
        notifyAll();
    }

    private void writeUntilClosed() {
        try {
            for (Line line = next(); line != null; line = next()) {
                write(line);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            close();
            RUNNING.remove(this);
        }
    }

    private synchronized @Nullable Line next() throws InterruptedException {
        writing = false;
        notifyAll();
        while (lines.isEmpty() && !closed) {
            wait();
        }
        Line line = lines.poll();
        if (line != null) {
            bytes -= line.bytes();
            writing = true;
        }
        return line;
    }

    private void write(Line line) {
        try {
            line.write().run();
        } catch (IOException failed) {
            countDropped();
            return; // a report would fail too, and cause the next one
        }
        long count = takeUnreported();
        if (count > 0) {
            reportDropped.accept(count);
        }
    }

    /** In a full queue, the report would displace another line. */
    private synchronized long takeUnreported() {
        long count = hasRoom() ? unreported : 0;
        unreported -= count;
        return count;
    }
}
