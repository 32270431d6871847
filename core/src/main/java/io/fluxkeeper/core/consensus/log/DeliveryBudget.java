package io.fluxkeeper.core.consensus.log;

/**
 * Limits how much is delivered per input batch; the rest waits for the next one. Applying tens of thousands of entries
 * at once, as after a DIFF, would delay ping responses beyond the leader's timeout. Also, the changes of one batch go
 * to the state store as a unit, and a small heap must hold several such units.
 */
public final class DeliveryBudget {
    /** The maximum number of entries delivered per input batch. */
    public static final int ENTRIES_MAX = 500;

    /** Delivery stops for the current input batch once this many bytes have been delivered. */
    public static final int BYTES_MAX = 1 << 20;

    private int entries;
    private long bytes;

    public boolean isExhausted() {
        return entries >= ENTRIES_MAX || bytes >= BYTES_MAX;
    }

    public void consume(ReplicatedEntry entry) {
        entries++;
        bytes += entry.size();
    }

    /** Resets the budget for the next input batch. */
    public void reset() {
        entries = 0;
        bytes = 0;
    }
}
