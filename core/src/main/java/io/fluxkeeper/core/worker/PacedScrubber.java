package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.repair.SelfRepairingStore;
import io.fluxkeeper.core.scrub.Scrubber;
import io.fluxkeeper.core.store.StateStore;
import java.io.IOException;

/** Runs the {@link Scrubber} at a limited rate, and looks for deleted files in between. */
final class PacedScrubber {
    private static final long LAST_CHECK_NANOS = 500 * Nanos.MILLISECOND;
    private static final long FILE_CHECK_NANOS = 5 * Nanos.SECOND;

    private final BackgroundPace pace;
    private final StoreWorker.Settings settings;
    private final StoreHost host;
    private final Scrubber scrubber;

    private long stepAtNanos;
    private long fileCheckAtNanos;

    PacedScrubber(BackgroundPace pace, BlobFiles blobs, StoreWorker.Settings settings, StoreHost host) {
        this.pace = pace;
        this.settings = settings;
        this.host = host;
        this.scrubber = new Scrubber(blobs, host::error);
        this.fileCheckAtNanos = pace.now() + FILE_CHECK_NANOS;
        // The first pass can wait, because startup has just read all files.
        this.stepAtNanos = pace.now() + settings.scrubIntervalNanos();
    }

    /** Does what is due, and returns the time after which to call again. That is 0 after any work, which may have found damage. */
    long advance(SelfRepairingStore store) throws IOException {
        long now = pace.now();
        boolean checksFiles = now - fileCheckAtNanos >= 0;
        if (checksFiles) {
            fileCheckAtNanos = now + FILE_CHECK_NANOS;
            if (isEnabled()) {
                scrubber.findVanishedFiles();
            }
            checkForDeletion(store);
        }
        // An early pass waits for a rewrite, during which it could not read the rows that name the blobs.
        if (isEnabled() && (now - stepAtNanos >= 0 || scrubber.isPassDue() && !store.isRewriting())) {
            long wait = pace.reserveStep();
            if (wait == 0) {
                step(store);
                return 0;
            }
            stepAtNanos = now + wait;
        }
        return checksFiles ? 0 : Math.min(isEnabled() ? stepAtNanos - now : Nanos.NEVER, fileCheckAtNanos - now);
    }

    /** Checks a large state file only in part, which finds one that was overwritten or truncated. */
    void checkBriefly(StateStore store) throws IOException {
        checkForDeletion(store);
        if (isEnabled()) {
            long endNanos = pace.now() + LAST_CHECK_NANOS;
            scrubber.verifyRows(store, () -> pace.now() - endNanos < 0);
        }
    }

    private static void checkForDeletion(StateStore store) throws IOException {
        if (store.isDeleted()) {
            store.reportDamage("it has been deleted; exclude the data directory from cleanup jobs");
        }
    }

    private boolean isEnabled() {
        return settings.scrubIntervalNanos() != 0;
    }

    private void step(StateStore store) throws IOException {
        long start = pace.now();
        long read = scrubber.step(store);
        long end = pace.now();
        host.onScrubStep(end - start, read, !scrubber.isInPass());
        pace.stepped(start);
        long rest = Math.max(pace.waitNanos(), read * Nanos.SECOND / settings.scrubBytesPerSecond());
        stepAtNanos = end + (scrubber.isInPass() ? rest : Math.max(rest, settings.scrubIntervalNanos()));
    }
}
