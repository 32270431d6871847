package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.store.StateChange;
import io.fluxkeeper.core.store.StateTable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A row of the undo log that stays in memory. It is encoded and hashed only when needed, since it may change often. */
abstract class SmallRow {
    private final String key;
    private final UndoLog.Hash hashes;
    private byte @Nullable [] encoded;
    private int lastLength;
    private long hash;
    private boolean dirty;

    SmallRow(String key, UndoLog.Hash hashes) {
        this.key = key;
        this.hashes = hashes;
    }

    abstract void writeTo(BinaryWriter out);

    final void changed() {
        encoded = null;
        dirty = true;
    }

    final long hash() {
        encode();
        return hash;
    }

    final StateChange row() {
        byte[] bytes = encode();
        return new StateChange(StateTable.UNDO, key, out -> out.writeRaw(bytes, 0, bytes.length), bytes.length, false);
    }

    final void flush(Consumer<StateChange> rows) {
        if (dirty) {
            rows.accept(row());
            dirty = false;
        }
    }

    private byte[] encode() {
        byte[] bytes = encoded;
        if (bytes == null) {
            BinaryWriter out = new BinaryWriter(lastLength);
            writeTo(out);
            bytes = out.toByteArray();
            hash = hashes.of(key, bytes, 0, bytes.length);
            encoded = bytes;
            lastLength = bytes.length;
        }
        return bytes;
    }
}
