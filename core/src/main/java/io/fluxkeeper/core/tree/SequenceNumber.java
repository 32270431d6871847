package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.Zxid;

/** Formats the numeric suffix of a sequential znode's name. */
final class SequenceNumber {
    private static final int WIDTH = 10;

    /** Enough digits for any zxid. {@link #INDEX_WIDTH} is enough for any operation index. */
    private static final int ZXID_WIDTH = 19;

    private static final int INDEX_WIDTH = 4;

    private SequenceNumber() {}

    /**
     * Returns a suffix that is unique and increasing without needing a counter.
     *
     * @param index the index of the operation in its transaction
     */
    static String suffix(Zxid zxid, int index) {
        return padded(Long.toString(zxid.value()), ZXID_WIDTH) + padded(Integer.toString(index), INDEX_WIDTH);
    }

    private static String padded(String digits, int width) {
        return "0".repeat(Math.max(0, width - digits.length())) + digits;
    }

    /** Equivalent to {@code %010d}, but much faster. As in ZooKeeper, -2^31 has eleven characters. */
    static String suffix(int number) {
        String digits = Integer.toString(number);
        int padding = WIDTH - digits.length();
        if (padding <= 0) {
            return digits;
        }
        return number < 0 ? "-" + "0".repeat(padding) + digits.substring(1) : "0".repeat(padding) + digits;
    }
}
