package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Invariant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Buffers uncommitted changes. Only the last change of each key is kept and encoded. */
final class PendingChanges {
    /** The last change of a key. */
    private static final class Pending {
        /** Whether the key is absent from the store, so that removing it needs no write. */
        private final boolean fresh;

        private @Nullable StateValue value;
        private int bytes;

        Pending(boolean fresh) {
            this.fresh = fresh;
        }
    }

    private final Map<StateTable, Map<String, Pending>> changes = new EnumMap<>(StateTable.class);
    private @Nullable StateMeta meta;
    private long bytes;

    PendingChanges() {
        for (StateTable table : StateTable.STORED) {
            changes.put(table, new HashMap<>());
        }
    }

    void add(StateDelta delta) {
        Invariant.check(
                meta == null || !meta.applied().isAfter(delta.applied()),
                "the state store received changes out of order: zxid %s arrived after a later zxid",
                delta.applied());
        for (StateChange change : delta.changes()) {
            merge(Objects.requireNonNull(changes.get(change.table())), change);
        }
        meta = new StateMeta(delta.applied(), delta.chain(), delta.digest());
    }

    /**
     * Merges a change into the buffer. If a key is added and removed again between two commits, the buffer forgets the
     * key and the store never sees it. This happens to most rows of the reply table.
     */
    private void merge(Map<String, Pending> ofTable, StateChange change) {
        Pending pending = ofTable.get(change.key());
        if (pending == null) {
            pending = new Pending(change.added());
            ofTable.put(change.key(), pending);
            bytes += change.key().length();
        }
        bytes += change.bytes() - pending.bytes;
        pending.value = change.value();
        pending.bytes = change.bytes();
        if (pending.fresh && pending.value == null) {
            ofTable.remove(change.key());
            bytes -= change.key().length() + pending.bytes;
        }
    }

    /** Returns the metadata of the next checkpoint, or null if nothing is buffered. */
    @Nullable StateMeta meta() {
        return meta;
    }

    /** The size of the keys and values that a commit would write now. */
    long bytes() {
        return bytes;
    }

    /** Passes the changes to the sink, table by table in stored key order, and clears the buffer. */
    void drainTo(Sink sink) {
        changes.forEach((table, ofTable) -> {
            TreeMap<String, Pending> ordered = new TreeMap<>();
            ofTable.forEach((key, pending) -> ordered.put(table.storedKey(key), pending));
            ordered.forEach((key, pending) -> {
                StateValue value = pending.value;
                sink.change(table, key, value == null ? null : StoredRow.encode(table, key, value, pending.bytes));
            });
            ofTable.clear();
        });
        bytes = 0;
        meta = null;
    }

    /** Receives the buffered changes. */
    interface Sink {
        /**
         * Applies one change.
         *
         * @param stored the encoded row; null removes the key
         */
        void change(StateTable table, String storedKey, byte @Nullable [] stored);
    }
}
