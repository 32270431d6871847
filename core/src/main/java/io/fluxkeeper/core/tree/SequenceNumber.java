package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;

/** Formats the numeric suffix of a sequential znode's name. */
final class SequenceNumber {
    private static final int WIDTH = 10;

    /**
     * The number of digits for the zxid in a long suffix; every zxid fits. The operation's index follows in
     * {@link #INDEX_WIDTH} digits.
     */
    private static final int ZXID_WIDTH = 19;

    private static final int INDEX_WIDTH = 4;

    private SequenceNumber() {}

    /**
     * Builds a long suffix from the zxid and the operation's index. Such suffixes are unique and increasing, and do not
     * depend on the parent's child counter.
     *
     * @param index the index of the operation in its transaction
     */
    static String suffix(Zxid zxid, int index) {
        return padded(Long.toString(zxid.value()), ZXID_WIDTH) + padded(Integer.toString(index), INDEX_WIDTH);
    }

    private static String padded(String digits, int width) {
        return "0".repeat(Math.max(0, width - digits.length())) + digits;
    }

    /**
     * Formats the number like {@code %010d}, but much faster. After the counter overflows to -2^31, the minus sign
     * makes the suffix eleven characters long, as in ZooKeeper.
     */
    static String suffix(int number) {
        String digits = Integer.toString(number);
        int padding = WIDTH - digits.length();
        if (padding <= 0) {
            return digits;
        }
        return number < 0 ? "-" + "0".repeat(padding) + digits.substring(1) : "0".repeat(padding) + digits;
    }
}
