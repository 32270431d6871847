package io.fluxkeeper.core.scrub;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.journal.SegmentCheck;
import io.fluxkeeper.core.journal.ValueFile;
import io.fluxkeeper.core.journal.ValueFiles;
import io.fluxkeeper.core.state.StateDigest;
import io.fluxkeeper.core.store.DamagedStateException;
import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.value.ValueName;
import io.fluxkeeper.core.valuestore.NamedValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads everything that a running peer has on its disk, in passes of short steps on the store's thread: the state, the values that
 * it names, and the journal. Damaged values are left to be fetched from other peers, and a damaged segment to be trimmed. The host
 * sets the pace.
 */
public final class Scrubber {
    private static final int STEP_BYTES = 256 << 10;

    private final ValueFiles values;
    private final Consumer<String> findings;

    /** Null between passes. */
    private @Nullable Phase phase;

    private volatile boolean stateDamaged;

    /** @param findings takes a message for the operator, once for each damaged file */
    public Scrubber(ValueFiles values, Consumer<String> findings) {
        this.values = values;
        this.findings = findings;
    }

    public boolean isInPass() {
        return phase != null;
    }

    /** As of the last pass. Any thread may ask. */
    public boolean isStateDamaged() {
        return stateDamaged;
    }

    /** Much cheaper than a pass. @return whether a file has vanished, whose values a pass should look for at once */
    public boolean findVanishedFiles() throws IOException {
        List<String> vanished = values.findVanished();
        vanished.forEach(
                name -> findings.accept(
                        "The data file " + name
                                + " has been deleted; fetching its values from the other peers. Exclude the data directory from cleanup jobs"));
        return !vanished.isEmpty();
    }

    /** Begins a pass if none is under way. @return roughly the number of bytes read */
    public long step(StateStore inUse) throws IOException {
        Phase current = phase == null ? new Rows(inUse) : phase;
        phase = current;
        return current.step(inUse);
    }

    private interface Phase {
        /** Sets {@link Scrubber#phase} when it is over. */
        long step(StateStore inUse) throws IOException;
    }

    private final class Rows implements Phase {
        private final StateStore store;
        private final NamedValues named = new NamedValues();
        private final StateDigest digest = new StateDigest();
        private StateStore.@Nullable Pin pin;
        private Iterator<StateChunk> chunks = Collections.emptyIterator();

        Rows(StateStore store) {
            this.store = store;
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public long step(StateStore inUse) throws IOException {
            if (inUse != store) { // a snapshot has replaced it
                end(List.of());
                return 0;
            }
            try {
                return read();
            } catch (DamagedStateException | UncheckedIOException | MalformedBytesException damage) {
                found(damage instanceof UncheckedIOException wrapper ? wrapper.getCause() : damage);
                end(named.sortedSoFar());
                return 0;
            }
        }

        private long read() throws IOException {
            if (pin == null) {
                pin = store.pinOnDisk();
                chunks = pin.chunks(STEP_BYTES);
            }
            if (chunks.hasNext()) {
                StateChunk chunk = chunks.next();
                chunk.showTo(named);
                digest.accept(chunk);
                return chunk.values().stream().mapToLong(row -> row.length).sum();
            }
            Zxid applied = pin.meta().applied();
            if (!applied.equals(Zxid.ZERO) && digest.value() != pin.meta().digest()) {
                throw new DamagedStateException("its rows do not match its digest");
            }
            List<ValueName> needed = named.sorted();
            stateDamaged = false;
            values.damage()
                    .retain(name -> name.zxid() > applied.value() || Collections.binarySearch(needed, name) >= 0);
            end(needed);
            return 0;
        }

        private void found(@Nullable Throwable damage) {
            if (!stateDamaged) {
                findings.accept("The state file " + store.fileName() + " is damaged ("
                        + (damage == null ? "" : damage.getMessage())
                        + "). A peer of an ensemble restarts to repair it. Keep a single peer running, and save the tree,"
                        + " which is intact in memory, with `fluxkeeper export`");
            }
            stateDamaged = true;
        }

        private void end(List<ValueName> needed) {
            if (pin != null) {
                pin.close();
            }
            phase = new Values(needed.iterator());
        }
    }

    /** Holds nothing against the cleaner, since a pass may take hours: a value that no file should have was deleted as unneeded. */
    private final class Values implements Phase {
        private final Iterator<ValueName> names;

        Values(Iterator<ValueName> names) {
            this.names = names;
        }

        @Override
        public long step(StateStore inUse) throws IOException {
            long bytes = 0;
            while (bytes < STEP_BYTES && names.hasNext()) {
                ValueName name = names.next();
                ValueFiles.Found found = values.read(name, new byte[name.length()]);
                if (found == ValueFiles.Found.WHOLE) {
                    values.damage().repaired(name); // if a read has failed, the error has passed
                } else if (values.shouldHave(name)) {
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
        private final Iterator<ValueFile> segments = values.segments().iterator();
        private @Nullable SegmentCheck check;
        private String name = "";

        @Override
        public long step(StateStore inUse) {
            if (check != null && !check.isDone()) {
                long bytes = check.step();
                if (check.hasFoundDamage()) {
                    findings.accept(
                            "The journal segment " + name
                                    + " is damaged. Further writes go to a new one, and checkpoints replace it; check this peer's disk");
                }
                return bytes;
            }
            if (segments.hasNext()) {
                ValueFile segment = segments.next();
                name = segment.name();
                check = segment.isDamagedSegment() ? null : new SegmentCheck(segment);
            } else {
                phase = null;
            }
            return 0;
        }
    }
}
