package io.fluxkeeper.core.replica.sequencer;

import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.protocol.OperationKind;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.Transaction;

/**
 * Decides which requests the leader still proposes when free disk space is below {@code journal.freeBytesMin}: deletes,
 * and the session requests that a client needs in order to delete. These requests use journal space even if they fail,
 * so their rate is limited to what checkpoints can easily reclaim.
 */
final class DiskReserve {

    /** The bytes added per tick to both the delete budget and the session budget (320 KiB/s with the default tick). */
    static final int BYTES_PER_TICK = 16 << 10;

    /** The journal's approximate overhead per transaction. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    /**
     * The bytes that deletes may still use in this tick; negative after a large request. Session requests have a
     * separate budget, so that reconnecting clients cannot starve deletes.
     */
    private long deleteBytes = BYTES_PER_TICK;

    private long sessionBytes = BYTES_PER_TICK;

    void tick() {
        deleteBytes = Math.min(BYTES_PER_TICK, deleteBytes + BYTES_PER_TICK);
        sessionBytes = Math.min(BYTES_PER_TICK, sessionBytes + BYTES_PER_TICK);
    }

    /** Returns whether the transaction may be proposed. If so, charges its size to the delete or the session budget. */
    boolean admit(EncodedTransaction encoded) {
        Transaction.Body body;
        try {
            body = encoded.decode().body();
        } catch (MalformedBytesException unreadable) {
            return false;
        }
        long cost = (long) encoded.length() + ENTRY_OVERHEAD_BYTES;
        if (encoded.isWrite()) {
            boolean admitted = deleteBytes > 0 && onlyDeletes(body);
            deleteBytes -= admitted ? cost : 0;
            return admitted;
        }
        // The session budget covers everything except writes to the tree: opening, attaching or closing a session,
        // logging a rejected write, and changing settings.
        boolean admitted = sessionBytes > 0;
        sessionBytes -= admitted ? cost : 0;
        return admitted;
    }

    private static boolean onlyDeletes(Transaction.Body write) {
        return write.operations().stream().allMatch(OperationKind::storesNothing);
    }
}
