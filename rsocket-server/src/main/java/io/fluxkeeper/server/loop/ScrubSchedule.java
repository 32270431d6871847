package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.journal.BlobFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.scrub.Scrubber;
import io.fluxkeeper.core.store.StateStore;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Scrubber} on the store thread at a limited rate, until that thread ends. */
public final class ScrubSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubSchedule.class);

    private static final long LAST_CHECK_NANOS = Duration.ofMillis(500).toNanos();

    private static final long FILE_CHECK_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * How often and how fast to scrub.
     *
     * @param interval the delay from startup, or from the end of a pass, to the next pass; zero disables scrubbing
     * @param bytesPerSecond the maximum read rate
     */
    public record Settings(Duration interval, long bytesPerSecond) {
        public static final Settings DEFAULT = new Settings(Duration.ofMinutes(10), 8 << 20);
    }

    private final StoreThread store;
    private final Scrubber scrubber;
    private final Settings settings;
    private final Timer steps;
    private final LongAdder bytes = new LongAdder();
    private final LongAdder passes = new LongAdder();

    private long stepAtNanos;
    private long fileCheckAtNanos;

    /** Whether the next pass should start early, because a file has vanished since the last pass began. */
    private boolean passDue;

    public ScrubSchedule(StoreThread store, BlobFiles values, Settings settings, PeerMeters meters) {
        this.store = store;
        this.settings = settings;
        this.scrubber = new Scrubber(values, finding -> LOG.error("{}", finding));
        this.steps = meters.timer(
                "fluxkeeper.scrub.step", "Duration of one step of the scrubber, which verifies files on disk");
        meters.counter("fluxkeeper.scrub.bytes", "Bytes that the scrubber has verified", bytes::sum);
        meters.counter("fluxkeeper.scrub.passes", "Complete passes of the scrubber", passes::sum);
        meters.gauge(
                "fluxkeeper.journal.damaged",
                "Damaged journal segments that are not trimmed yet",
                () -> values.segments().stream()
                        .filter(BlobFile::isDamagedSegment)
                        .count());
    }

    public void start() {
        fileCheckAtNanos = System.nanoTime() + FILE_CHECK_NANOS;
        // The first pass can wait, because startup has just read all files.
        stepAtNanos = System.nanoTime() + settings.interval().toNanos();
        scheduleNextRun();
    }

    /**
     * Looks for damage once more before the peer stops, while the state in memory can still replace the file. A large
     * file is checked only in part, which finds one that was overwritten or truncated.
     */
    public void checkBeforeStop(StateStore inUse) throws IOException {
        checkForDeletion(inUse);
        if (isEnabled()) {
            long endNanos = System.nanoTime() + LAST_CHECK_NANOS;
            scrubber.verifyRows(inUse, () -> System.nanoTime() - endNanos < 0);
        }
    }

    private static void checkForDeletion(StateStore inUse) throws IOException {
        if (inUse.isDeleted()) {
            inUse.reportDamage("it has been deleted; exclude the data directory from cleanup jobs");
        }
    }

    private boolean isEnabled() {
        return !settings.interval().isZero();
    }

    private void scheduleNextRun() {
        long now = System.nanoTime();
        long delay = Math.min(isEnabled() ? stepAtNanos - now : Long.MAX_VALUE, fileCheckAtNanos - now);
        CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> store.execute((inUse, files) -> runDueWork(inUse)));
    }

    private void runDueWork(StateStore inUse) throws IOException {
        long now = System.nanoTime();
        if (now - fileCheckAtNanos >= 0) {
            fileCheckAtNanos = now + FILE_CHECK_NANOS;
            passDue |= isEnabled() && scrubber.findVanishedFiles();
            checkForDeletion(inUse);
        }
        if (isEnabled() && (now - stepAtNanos >= 0 || passDue && !scrubber.isInPass())) {
            long wait = store.pace().reserveStep();
            if (wait > 0) {
                stepAtNanos = now + wait;
            } else {
                passDue &= scrubber.isInPass();
                step(inUse);
            }
        }
        scheduleNextRun();
    }

    private void step(StateStore inUse) throws IOException {
        long start = System.nanoTime();
        long read = scrubber.step(inUse);
        long end = System.nanoTime();
        steps.record(end - start, TimeUnit.NANOSECONDS);
        bytes.add(read);
        store.pace().stepped(start);
        long rest = Math.max(store.pace().waitNanos(), TimeUnit.SECONDS.toNanos(read) / settings.bytesPerSecond());
        if (!scrubber.isInPass()) {
            passes.increment();
            rest = Math.max(rest, settings.interval().toNanos());
        }
        stepAtNanos = end + rest;
    }
}
