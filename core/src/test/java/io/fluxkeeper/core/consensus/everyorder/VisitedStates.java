package io.fluxkeeper.core.consensus.everyorder;

/** The set of visited states, stored as 64-bit hashes. A hash collision would skip a state, but is very unlikely. */
final class VisitedStates {
    private long[] table = new long[1 << 16];
    private int size;

    int size() {
        return size;
    }

    boolean add(long fingerprint) {
        long entry = fingerprint == 0 ? 1 : fingerprint;
        int at = free(table, entry);
        if (table[at] == entry) {
            return false;
        }
        table[at] = entry;
        size++;
        if (size > table.length / 4 * 3) {
            grow();
        }
        return true;
    }

    private static int free(long[] table, long entry) {
        int at = (int) entry & table.length - 1;
        while (table[at] != 0 && table[at] != entry) {
            at = at + 1 & table.length - 1;
        }
        return at;
    }

    private void grow() {
        long[] larger = new long[table.length * 2];
        for (long entry : table) {
            if (entry != 0) {
                larger[free(larger, entry)] = entry;
            }
        }
        table = larger;
    }
}
