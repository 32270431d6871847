package io.fluxkeeper.core.state;

import io.fluxkeeper.core.binary.BinaryWriter;

/**
 * An encoded transaction that has not been proposed yet. The leader writes the timestamp into the byte array, and the
 * log keeps that array without copying it. The first call of {@code take} therefore hands the array over to the caller.
 * Each later call, for a resubmission, returns a copy.
 */
public final class EncodedTransaction {
    private byte[] bytes;
    private boolean taken;

    /** @param bytes a transaction received from another peer; this object takes ownership of the array */
    public EncodedTransaction(byte[] bytes) {
        this.bytes = bytes;
    }

    /** @param scratch a buffer that is cleared first and may be reused immediately */
    public static EncodedTransaction of(Transaction.Origin origin, Transaction.Body body, BinaryWriter scratch) {
        return new EncodedTransaction(TransactionCodec.encode(0, origin, body, scratch));
    }

    public static EncodedTransaction of(Transaction.Origin origin, Transaction.Body body) {
        return of(origin, body, new BinaryWriter());
    }

    /** Whether the transaction is a client's write to the tree. */
    public boolean isWrite() {
        return TransactionCodec.isWrite(bytes);
    }

    /** The size of the encoded transaction in bytes. */
    public int length() {
        return bytes.length;
    }

    /** See {@link TransactionCodec#isClientRequest}. */
    public boolean isClientRequest() {
        return TransactionCodec.isClientRequest(bytes);
    }

    /** See {@link TransactionCodec#decode}. */
    public Transaction decode() {
        return TransactionCodec.decode(bytes);
    }

    /** Replaces the origin's request number. */
    public void renumber(long number) {
        bytes = TransactionCodec.renumbered(bytes, number);
        taken = false;
    }

    /** Returns the bytes to forward to a remote leader. */
    public byte[] take() {
        if (taken) {
            bytes = bytes.clone();
        }
        taken = true;
        return bytes;
    }

    /** Writes the timestamp into the encoded transaction and returns the bytes. Used when this peer is the leader. */
    public byte[] take(long timeMillis) {
        byte[] timed = take();
        TransactionCodec.stampTime(timed, timeMillis);
        return timed;
    }
}
