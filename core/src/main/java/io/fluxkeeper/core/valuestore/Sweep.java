package io.fluxkeeper.core.valuestore;

import io.fluxkeeper.core.journal.ValueFile;
import io.fluxkeeper.core.journal.ValueFiles;
import io.fluxkeeper.core.journal.ValueWriter;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.value.ValueName;
import java.io.Closeable;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One round of the cleaner, in short steps: marks what a version of the state needs, then empties files and deletes them.
 *
 * <p>A later state needs nothing but those values and newer ones, which are in no file that had left the journal when the
 * sweep began. Earlier states are read by those who hold their values, and by a start that finds the last version damaged.
 */
final class Sweep implements Closeable {
    /** Values are moved only while so many times their bytes are free. */
    private static final int ROOM_TO_MOVE = 2;

    /** Makes a further version of the state. */
    @FunctionalInterface
    interface Commit {
        void run() throws IOException;
    }

    private final StateStore store;
    private final ValueFiles values;
    private final Commit commit;
    private final StateMeta marked;
    private final Predicate<ValueFile> mayGo;
    private final Marking marking;
    private final ValueWriter writer;
    private final Set<ValueFile> going = new HashSet<>();
    private List<ValueName> needed = List.of();

    /** Null while it marks. */
    private @Nullable Iterator<SweepChoice.Use> chosen;

    Sweep(StateStore store, ValuedStores stores, Commit commit) throws IOException {
        this.store = store;
        this.values = stores.values;
        this.commit = commit;
        this.marked = store.meta();
        Set<ValueFile> retired = new HashSet<>(values.retired());
        this.mayGo = values.holds().neededByThosePresent().negate().and(retired::contains);
        this.marking = new Marking(store, stores.states);
        this.writer = values.writer();
    }

    /** @return whether there is a further step */
    boolean step() throws IOException {
        if (chosen != null) {
            empty(chosen.next());
        } else if (!marking.step()) {
            choose();
        }
        return chosen == null || chosen.hasNext();
    }

    private void choose() throws IOException {
        needed = marking.needed();
        List<SweepChoice.Use> uses = SweepChoice.of(values, mayGo, needed);
        uses.forEach(use -> going.add(use.file()));
        chosen = uses.iterator();
        if (!uses.isEmpty() && store.meta().equals(marked)) {
            commit.run(); // or a start could fall back on the version before the marked one
        }
    }

    private void empty(SweepChoice.Use use) throws IOException {
        if (use.needed() > 0 && values.freeBytes() < ROOM_TO_MOVE * use.needed()) {
            going.remove(use.file());
            return;
        }
        BitSet here = use.file().mayHave(needed);
        boolean saved = true;
        for (int i = here.nextSetBit(0); i >= 0; i = here.nextSetBit(i + 1)) {
            saved &= save(needed.get(i));
        }
        writer.publish();
        if (saved) {
            values.delete(use.file());
        } else {
            going.remove(use.file());
        }
    }

    /**
     * Copies a value, unless a file that stays has it unharmed.
     *
     * @return false if it is damaged: its file stays until it has been repaired or is no longer needed
     */
    private boolean save(ValueName name) throws IOException {
        byte[] bytes = new byte[name.length()];
        ValueFiles.Found elsewhere = values.read(name, bytes, going);
        ValueFiles.Found best = elsewhere == ValueFiles.Found.WHOLE ? elsewhere : values.read(name, bytes);
        if (best != elsewhere) {
            writer.add(name, best == ValueFiles.Found.WHOLE ? bytes : new byte[0]);
        } else if (best == ValueFiles.Found.NOTHING && marking.isInUse(name)) {
            values.damage().unreadable(name);
            return false;
        }
        return true;
    }

    /** What it has read to mark. */
    long rowBytes() {
        return marking.rowBytes();
    }

    @Override
    public void close() throws IOException {
        try (marking) {
            writer.close();
        }
    }
}
