package io.fluxkeeper.core.tree;

import io.fluxkeeper.core.binary.BinaryWriter;

/** Writes and reads unsigned LEB128 numbers. Used only for data in memory, so reading checks nothing. */
final class Varint {
    private static final int MORE = 0x80;
    private static final int DIGIT = 0x7f;
    private static final int DIGIT_BITS = 7;

    private Varint() {}

    static void write(BinaryWriter out, long value) {
        long rest = value;
        for (; (rest & ~DIGIT) != 0; rest >>>= DIGIT_BITS) {
            out.writeByte((int) rest & DIGIT | MORE);
        }
        out.writeByte((int) rest);
    }

    /** A position in an array, which advances with each number read. */
    static final class Reader {
        byte[] bytes;
        int position;

        Reader(byte[] bytes, int position) {
            this.bytes = bytes;
            this.position = position;
        }

        long next() {
            long value = 0;
            for (int shift = 0; ; shift += DIGIT_BITS) {
                byte digit = bytes[position++];
                value |= (long) (digit & DIGIT) << shift;
                if (digit >= 0) {
                    return value;
                }
            }
        }
    }
}
