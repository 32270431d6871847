package io.fluxkeeper.core.scrub;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.journal.BlobFile;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.SegmentCheck;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.RowScan;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.value.BlobRef;
import io.fluxkeeper.core.valuestore.BlobRefCollector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Scrubs a running peer's disk: reads the checkpoint, its blobs and the journal, in short steps on the store's thread.
 * Damaged blobs are queued to be fetched from other peers. A damaged journal segment is not repaired, because normal
 * journal trimming removes it later. The caller sets the pace by how often it calls {@link #step}.
 */
public final class Scrubber {
    private static final int STEP_BYTES = 128 << 10;

    private final BlobFiles values;
    private final Consumer<String> findings;

    /** The current phase; null between passes. */
    private @Nullable Phase phase;

    private boolean passDue;

    /**
     * Creates an idle scrubber.
     *
     * @param findings receives one message for the operator per damaged data file; the store reports its own damage
     */
    public Scrubber(BlobFiles values, Consumer<String> findings) {
        this.values = values;
        this.findings = findings;
    }

    public boolean isInPass() {
        return phase != null;
    }

    /**
     * Whether a new pass should start without the usual pause. That is the case if a file has vanished since the last
     * pass began, or if that pass missed blobs because the state file was replaced before it had read all rows.
     */
    public boolean isPassDue() {
        return passDue && phase == null;
    }

    /** Checks for deleted data files, which is much cheaper than a full scrub pass. */
    public void findVanishedFiles() throws IOException {
        List<String> vanished = values.findVanished();
        vanished.forEach(name -> findings.accept("The data file " + name
                + " has been deleted; fetching the znode data that it held from the other peers."
                + " Exclude the data directory from cleanup jobs"));
        passDue |= !vanished.isEmpty();
    }

    /**
     * Runs one step, starting a new pass if necessary.
     *
     * @return the approximate number of bytes read
     */
    public long step(StateStore inUse) throws IOException {
        if (phase == null) {
            passDue = false;
            phase = new Rows(inUse);
        }
        return phase.step(inUse);
    }

    /** Abandons the current pass, and verifies the state file's rows for as long as there is time. */
    public void verifyRows(StateStore inUse, BooleanSupplier hasTime) throws IOException {
        Rows rows = new Rows(inUse);
        phase = rows;
        do {
            rows.step(inUse);
        } while (rows.equals(phase) && hasTime.getAsBoolean());
        if (rows.equals(phase)) {
            rows.end(List.of());
        }
    }

    private interface Phase {
        /** Runs one step, and advances {@link Scrubber#phase} when this phase is done. */
        long step(StateStore inUse) throws IOException;
    }

    private final class Rows implements Phase, RowScan.Visitor {
        private final StateStore store;
        private final BlobRefCollector blobRefs = new BlobRefCollector();
        private final StateDigest digest = new StateDigest();
        private final StateMeta checkpoint;
        private @Nullable RowScan scan;

        Rows(StateStore store) {
            this.store = store;
            this.checkpoint = store.meta();
        }

        @Override
        public void accept(StateTable table, String key, byte[] row) {
            blobRefs.accept(table, key, row);
            digest.replace(table, key, null, row);
        }

        @Override
        public void retract(StateTable table, String key, byte[] row) {
            digest.replace(table, key, row, null);
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public long step(StateStore inUse) throws IOException {
            if (inUse != store) { // a snapshot has replaced the store
                passDue = true;
                end(List.of());
                return 0;
            }
            try {
                return read();
            } catch (DamagedStateException | UncheckedIOException | MalformedBytesException damage) {
                Throwable cause = damage instanceof UncheckedIOException ? damage.getCause() : damage;
                if (cause instanceof DamagedStateException || cause instanceof MalformedBytesException) {
                    store.reportDamage(String.valueOf(cause.getMessage()));
                } else { // the file is being rewritten
                    passDue = true;
                }
                end(blobRefs.sortedSoFar());
                return 0;
            }
        }

        private long read() throws IOException {
            if (scan == null) {
                store.verifyRoots();
                scan = store.scan(this);
            }
            long bytesBefore = blobRefs.rowBytes();
            if (!scan.step(STEP_BYTES)) {
                finish();
            }
            return blobRefs.rowBytes() - bytesBefore;
        }

        private void finish() throws DamagedStateException {
            Zxid applied = checkpoint.applied();
            if (!applied.equals(Zxid.ZERO) && digest.value() != checkpoint.digest()) {
                throw new DamagedStateException("the checkpoint's rows do not match its digest");
            }
            List<BlobRef> needed = blobRefs.sorted();
            values.damage()
                    .retain(name -> name.zxid() > applied.value() || Collections.binarySearch(needed, name) >= 0);
            end(needed);
        }

        private void end(List<BlobRef> needed) {
            if (scan != null) {
                scan.close();
            }
            phase = new Values(needed.iterator());
        }
    }

    /**
     * Verifies blobs. A scrub pass may take hours, so this phase does not block compaction. It skips blobs that
     * compaction has deleted.
     */
    private final class Values implements Phase {
        private final Iterator<BlobRef> names;

        Values(Iterator<BlobRef> names) {
            this.names = names;
        }

        @Override
        public long step(StateStore inUse) throws IOException {
            long bytes = 0;
            while (bytes < STEP_BYTES && names.hasNext()) {
                BlobRef name = names.next();
                BlobFiles.Found found = values.read(name, new byte[name.length()]);
                if (found == BlobFiles.Found.WHOLE) {
                    values.damage().repaired(name); // the blob is readable, so any earlier error was transient
                } else if (values.isIndexed(name)) {
                    values.damage().unreadable(name);
                }
                bytes += name.length();
            }
            if (!names.hasNext()) {
                phase = new Segments();
            }
            return bytes;
        }
    }

    private final class Segments implements Phase {
        private final Iterator<BlobFile> segments = values.segments().iterator();
        private @Nullable SegmentCheck check;
        private String name = "";

        @Override
        public long step(StateStore inUse) {
            if (check != null && !check.isDone()) {
                long bytes = check.step();
                if (check.hasFoundDamage()) {
                    findings.accept("The journal segment " + name
                            + " is damaged. Writes continue in a new segment; the damaged one is removed after a"
                            + " checkpoint. Check the disk");
                }
                return bytes;
            }
            if (segments.hasNext()) {
                BlobFile segment = segments.next();
                name = segment.name();
                check = segment.isDamagedSegment() ? null : new SegmentCheck(segment);
            } else {
                phase = null;
            }
            return 0;
        }
    }
}
