package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.state.Draft;
import io.fluxkeeper.core.state.Transaction;

/**
 * Decides which requests the leader still proposes when free disk space is below {@code journal.freeBytesMin}: deletes, and what a
 * client needs in order to delete. They take journal space even if they fail, so their rate is limited to what checkpoints give back
 * with ease.
 */
final class DiskReserve {

    /** For each budget: 320 KiB per second with the default tick. */
    static final int BYTES_PER_TICK = 16 << 10;

    /** What the journal adds to each transaction, about. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    /** Sessions have a separate budget, so that reconnecting clients cannot crowd out deletes. A large request leaves a debt. */
    private long deleteBytes = BYTES_PER_TICK;

    private long sessionBytes = BYTES_PER_TICK;

    void tick() {
        deleteBytes = Math.min(BYTES_PER_TICK, deleteBytes + BYTES_PER_TICK);
        sessionBytes = Math.min(BYTES_PER_TICK, sessionBytes + BYTES_PER_TICK);
    }

    /** @return whether the transaction may be proposed; it has then been charged */
    boolean admit(Draft draft) {
        Transaction.Body body;
        try {
            body = draft.decode().body();
        } catch (MalformedBytesException unreadable) {
            return false;
        }
        long cost = (long) draft.length() + ENTRY_OVERHEAD_BYTES;
        if (draft.isWrite()) {
            boolean admitted = deleteBytes > 0 && onlyDeletes(body);
            deleteBytes -= admitted ? cost : 0;
            return admitted;
        }
        // The rest opens, attaches or closes a session, consumes the cxid of a rejected write, or changes settings.
        boolean admitted = sessionBytes > 0;
        sessionBytes -= admitted ? cost : 0;
        return admitted;
    }

    private static boolean onlyDeletes(Transaction.Body write) {
        return write.operations().stream()
                .allMatch(operation -> operation instanceof Operation.Delete
                        || operation instanceof Operation.DeleteSubtree
                        || operation instanceof Operation.Check);
    }
}
