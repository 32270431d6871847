package io.fluxkeeper.core.consensus.everyorder;

/**
 * A log packed into one int, one byte per slot. The low bits of a byte identify the value by its first proposer; the
 * high bits hold the epoch or ballot in which it was last accepted.
 */
final class PackedLog {
    static final int EMPTY = 0;

    private PackedLog() {}

    static int length(int history) {
        return (Integer.SIZE - Integer.numberOfLeadingZeros(history) + 7) / 8;
    }

    /** Returns 0 for an empty slot. */
    static int value(int history, int place) {
        return history >> 8 * place & 0xf;
    }

    static int acceptedIn(int history, int place) {
        return history >> 8 * place + 4 & 0xf;
    }

    static int first(int history, int length) {
        return history & (1 << 8 * length) - 1;
    }

    static int with(int history, int place, int acceptedIn, int value) {
        return history & ~(0xff << 8 * place) | (acceptedIn << 4 | value) << 8 * place;
    }
}
