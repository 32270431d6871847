package io.fluxkeeper.server.audit;

import io.fluxkeeper.server.loop.PlainThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes lines of logs for threads that must not wait for a disk. When the disk is too slow for them, it drops lines, counts
 * them, and says how many there were.
 */
public final class LogThread implements PlainThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(LogThread.class);

    /** Lines that wait to be written, a few hundred bytes each; more are dropped. */
    static final int LINES_MAX = 10_000;

    /** Between two words about dropped lines. */
    private static final long TELLING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** For what still waits when the peer stops. */
    private static final Duration FLUSH_MAX = Duration.ofSeconds(3);

    private final ConcurrentLinkedQueue<Runnable> lines = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();
    private final LongConsumer whenDropped;
    private final PlainThread thread;
    private final AtomicBoolean started = new AtomicBoolean();

    /** Used by the thread alone, as the next one. */
    private long told;

    private long toldAtNanos = System.nanoTime() - TELLING_NANOS;

    /** @param whenDropped called on the thread, with how many lines were dropped since it was last called */
    LogThread(LongConsumer whenDropped) {
        this.whenDropped = whenDropped;
        this.thread = new PlainThread(
                "fluxkeeper-log", this, (part, broken) -> LOG.error("no more lines are written by {}", part, broken));
    }

    /** Without a word about dropped lines. */
    LogThread() {
        this(count -> {});
    }

    /** From any thread; never waits. @param line writes it */
    void write(Runnable line) {
        if (waiting.incrementAndGet() > LINES_MAX) {
            waiting.decrementAndGet();
            dropped.incrementAndGet();
        } else {
            lines.add(line);
        }
        if (!started.get() && started.compareAndSet(false, true)) { // many peers never write a line
            thread.start();
        }
        thread.wake();
    }

    /** How many there were. */
    long dropped() {
        return dropped.get();
    }

    /** No more lines than can wait, or drops would not be told while the disk stays behind. Later lines wake it again. */
    @Override
    public long turn() {
        for (int left = LINES_MAX; left > 0; left--) {
            Runnable line = lines.poll();
            if (line == null) {
                break;
            }
            waiting.decrementAndGet();
            run(line);
        }
        return tellDropped(false);
    }

    private static void run(Runnable line) {
        try {
            line.run();
        } catch (RuntimeException defect) { // must not take the lines of others with it
            LOG.error("a line of the log could not be written", defect);
        }
    }

    /** @return how long the thread may rest */
    private long tellDropped(boolean last) {
        long count = dropped.get() - told;
        if (count == 0) {
            return PlainThread.UNTIL_WOKEN;
        }
        long since = System.nanoTime() - toldAtNanos;
        if (since < TELLING_NANOS && !last) {
            return TELLING_NANOS - since;
        }
        told += count;
        toldAtNanos = System.nanoTime();
        whenDropped.accept(count);
        return PlainThread.UNTIL_WOKEN;
    }

    @Override
    public void end() {
        tellDropped(true);
    }

    /** Writes what waits, unless that takes too long. */
    CompletableFuture<Void> stop() {
        thread.stop();
        if (!started.get()) {
            return CompletableFuture.completedFuture(null);
        }
        return thread.ended().copy().completeOnTimeout(null, FLUSH_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
}
