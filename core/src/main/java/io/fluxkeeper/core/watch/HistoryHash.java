package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.ChainHash;
import io.fluxkeeper.core.tree.Change;
import io.fluxkeeper.core.value.ChecksummedBytes;
import io.fluxkeeper.core.znode.Stat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A rolling hash that identifies the history up to each transaction in the change log. It covers the requests that
 * changed the tree, including their timestamps and origins. An ensemble that was recreated or restored from a backup
 * never logs the same requests at the same zxids again, so its hashes diverge from the original ones at its first new
 * change. A peer can
 * thus recognize a watch position from another history, without an ensemble id that the operator would have to update.
 *
 * <p>Transactions logged before {@link io.fluxkeeper.core.rules.Rule#HISTORY_IN_CHANGES} do not store the hash.
 * Their hash is computed from the transactions in their own block and the previous block. Each transaction contributes
 * its zxid and timestamp. A transaction that only deletes has no timestamp and contributes the deleted paths instead,
 * so two old histories that consist only of the same deletes have the same hash.
 */
final class HistoryHash {
    /**
     * Stands for a history hash that cannot be computed. This happens if a transaction has no stored hash and the
     * previous block has been evicted.
     */
    static final int UNKNOWN = 0;

    /**
     * The initial hash value. It is the hash of an empty log, and the starting value when a single block is hashed by
     * itself.
     */
    static final int BEGINNING = -1;

    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    private HistoryHash() {}

    /**
     * Computes the hash to store with a transaction.
     *
     * @param entry the log entry of the transaction
     */
    static int after(int before, Zxid zxid, ChecksummedBytes entry) {
        return folded(ChainHash.extend(before, zxid, entry));
    }

    /**
     * Computes the hash for a transaction that does not store it.
     *
     * @param before the hash after the previous transaction
     */
    static int after(int before, Zxid zxid, List<Change> changes) {
        int deleted = 0;
        for (Change change : changes) {
            Stat stat = change.stat();
            if (stat != null) {
                return after(before, zxid.value(), stat.mtime());
            }
            deleted =
                    31 * deleted + PathBloomFilter.hashOf(change.path().value().getBytes(StandardCharsets.UTF_8));
        }
        return after(before, zxid.value(), deleted);
    }

    /**
     * Computes the hash for a transaction that does not store it.
     *
     * @param content the transaction's timestamp or, if it only deletes, a hash of the deleted paths
     */
    static int after(int before, long zxid, long content) {
        if (before == UNKNOWN) {
            return UNKNOWN;
        }
        return folded(((before * SPREAD + zxid) * SPREAD ^ content) * SPREAD);
    }

    private static int folded(long mixed) {
        int folded = (int) (mixed ^ mixed >>> 32);
        return folded == UNKNOWN || folded == BEGINNING ? 1 : folded;
    }

    /** Converts the hash to the form sent to clients, where null means unknown. */
    static @Nullable Integer toWire(int history) {
        return history == UNKNOWN ? null : history;
    }
}
