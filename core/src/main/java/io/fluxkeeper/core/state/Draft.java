package io.fluxkeeper.core.state;

import io.fluxkeeper.core.binary.BinaryWriter;

/**
 * An encoded transaction on its way into the log. Its leader writes the time into the bytes, and the log keeps that very
 * array. So whoever takes the bytes has them alone and for good; a draft that is taken again gives others.
 */
public final class Draft {
    private byte[] bytes;
    private boolean taken;

    /** @param bytes that another peer sent, and nobody else here has */
    public Draft(byte[] bytes) {
        this.bytes = bytes;
    }

    /** @param scratch is cleared, and may be used again at once */
    public static Draft of(Transaction.Origin origin, Transaction.Body body, BinaryWriter scratch) {
        return new Draft(TransactionCodec.encode(0, origin, body, scratch));
    }

    public static Draft of(Transaction.Origin origin, Transaction.Body body) {
        return of(origin, body, new BinaryWriter());
    }

    /** Whether it carries clients' data, not only what becomes of a session. */
    public boolean isWrite() {
        return TransactionCodec.isWrite(bytes);
    }

    /** The size of the encoded transaction in bytes. */
    public int length() {
        return bytes.length;
    }

    /** See {@link TransactionCodec#isNew}. */
    public boolean isNew() {
        return TransactionCodec.isNew(bytes);
    }

    /** See {@link TransactionCodec#decode}. */
    public Transaction decode() {
        return TransactionCodec.decode(bytes);
    }

    /** Gives it another number of its origin. */
    public void renumber(long number) {
        bytes = TransactionCodec.renumbered(bytes, number);
        taken = false;
    }

    /** For a leader at another peer. */
    public byte[] take() {
        if (taken) {
            bytes = bytes.clone();
        }
        taken = true;
        return bytes;
    }

    /** For the log of this leader. */
    public byte[] take(long timeMillis) {
        byte[] timed = take();
        TransactionCodec.stampTime(timed, timeMillis);
        return timed;
    }
}
