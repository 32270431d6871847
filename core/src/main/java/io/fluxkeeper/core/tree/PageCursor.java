package io.fluxkeeper.core.tree;

import java.util.Arrays;

/** A position in {@link Pages}. Any change to the pages invalidates the cursor. */
final class PageCursor {
    private final Varint.Reader header;

    Page page;

    /** The offset of the current record; the page's length if the cursor is past the page's last record. */
    int start;

    /** The length of the prefix that the current key shares with the previous one. */
    int shared;

    int suffixStart;
    int valueStart;
    int end;

    /** Set by {@link #locate}: the length of the common prefix of the search key and the previous record's key. */
    int sharedWithPrevious;

    /** Set by {@link #locate}: the length of the common prefix of the search key and the current record's key. */
    int sharedWithCurrent;

    /** Holds the current key in its first {@link #keyLength} bytes. Not maintained by {@link #locate}. */
    private byte[] key = new byte[0];

    private int keyLength;

    PageCursor(Page page) {
        this.page = page;
        this.header = new Varint.Reader(page.bytes, 0);
    }

    /**
     * Moves to the page's first record with a key at or above {@code sought}. If there is none, moves past the last
     * record. The search uses the stored prefix lengths and suffixes, so it never has to rebuild a full key.
     *
     * @param in the page whose key range contains {@code sought}
     * @return whether the page has a record with exactly that key
     */
    boolean locate(Page in, byte[] sought) {
        page = in;
        int matched = commonPrefix(in.low, 0, in.low.length, sought, 0);
        boolean equal = false;
        for (start = 0; start < in.length; start = end) {
            readHeader();
            if (shared < matched) {
                sharedWithCurrent = shared;
                break;
            }
            if (shared == matched) {
                int common = commonPrefix(in.bytes, suffixStart, valueStart, sought, matched);
                sharedWithCurrent = matched + common;
                boolean currentEnds = suffixStart + common == valueStart;
                boolean soughtEnds = sharedWithCurrent == sought.length;
                equal = currentEnds && soughtEnds;
                if (soughtEnds
                        || !currentEnds
                                && Byte.compareUnsigned(in.bytes[suffixStart + common], sought[sharedWithCurrent])
                                        > 0) {
                    break;
                }
                matched = sharedWithCurrent;
            }
        }
        sharedWithPrevious = matched;
        return equal;
    }

    /**
     * Moves past the page's last record without searching. This is a shortcut for {@link #locate} when {@code sought}
     * is known to be above the page's last key.
     */
    void movePastEndOf(Page in, byte[] last, byte[] sought) {
        page = in;
        start = in.length;
        sharedWithPrevious = commonPrefix(last, 0, last.length, sought, 0);
    }

    /**
     * Moves to the map's first record with a key at or above {@code sought}, which may be on a later page.
     *
     * @param in the page whose key range contains {@code sought}
     */
    void seek(Page in, byte[] sought) {
        locate(in, sought);
        setKey(sought);
        if (isOnRecord()) {
            appendSuffix();
        } else {
            skipExhaustedPages();
        }
    }

    /** Moves to the first record of the page, if it has one. */
    void startOf(Page in) {
        page = in;
        setKey(in.low);
        moveTo(0);
    }

    /**
     * Moves to the next record of the same page. If there is none, the cursor moves past the end of the page and keeps
     * the last record's key.
     */
    void nextInPage() {
        moveTo(end);
    }

    /** Moves to the next record, which may be on a later page. */
    void next() {
        nextInPage();
        skipExhaustedPages();
    }

    boolean isOnRecord() {
        return start < page.length;
    }

    /** Returns a buffer whose first {@link #keyLength} bytes are the current key. Valid until the cursor moves. */
    byte[] key() {
        return key;
    }

    int keyLength() {
        return keyLength;
    }

    byte[] copyOfKey() {
        return Arrays.copyOf(key, keyLength);
    }

    /** Whether the cursor is on a record whose key is lower than the bound. */
    boolean isBelow(byte[] bound) {
        return isOnRecord() && Arrays.compareUnsigned(key, 0, keyLength, bound, 0, bound.length) < 0;
    }

    int valueLength() {
        return end - valueStart;
    }

    /** Parses the header of the record at {@link #start}. */
    void readHeader() {
        byte[] bytes = page.bytes;
        int at = start;
        // Almost every header has one byte for each length of the key, and one or two for the length of the value.
        if ((bytes[at] | bytes[at + 1]) < 0 || bytes[at + 2] < 0 && bytes[at + 3] < 0) {
            readLongHeader();
            return;
        }
        int valueLength = bytes[at + 2];
        suffixStart = at + 3;
        if (valueLength < 0) {
            valueLength = (valueLength & 0x7f) | bytes[suffixStart++] << 7;
        }
        shared = bytes[at];
        valueStart = suffixStart + bytes[at + 1];
        end = valueStart + valueLength;
    }

    private void readLongHeader() {
        header.bytes = page.bytes;
        header.position = start;
        shared = (int) header.next();
        int suffixLength = (int) header.next();
        int valueLength = (int) header.next();
        suffixStart = header.position;
        valueStart = suffixStart + suffixLength;
        end = valueStart + valueLength;
    }

    /** Returns the length of the common prefix of {@code bytes[from..to)} and {@code key[keyFrom..]}. */
    static int commonPrefix(byte[] bytes, int from, int to, byte[] key, int keyFrom) {
        int mismatch = Arrays.mismatch(bytes, from, to, key, keyFrom, key.length);
        return mismatch < 0 ? to - from : mismatch;
    }

    /** Moves to the first record of a later page, if the cursor is past the end of its page. */
    void skipExhaustedPages() {
        while (!isOnRecord() && page.next != null) {
            startOf(page.next);
        }
    }

    private void moveTo(int offset) {
        start = offset;
        if (isOnRecord()) {
            readHeader();
            appendSuffix();
        }
    }

    private void setKey(byte[] whole) {
        resizeKey(whole.length);
        System.arraycopy(whole, 0, key, 0, whole.length);
    }

    private void appendSuffix() {
        resizeKey(shared + valueStart - suffixStart);
        System.arraycopy(page.bytes, suffixStart, key, shared, valueStart - suffixStart);
    }

    private void resizeKey(int length) {
        if (length > key.length) {
            key = Arrays.copyOf(key, length + length / 2);
        }
        keyLength = length;
    }
}
