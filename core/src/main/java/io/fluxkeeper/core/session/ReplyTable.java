package io.fluxkeeper.core.session;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A session's encoded replies for the consecutive cxids {@code first} to {@code last}, in a ring buffer indexed by
 * cxid. The reply to every applied write is recorded, and acknowledged replies are dropped from the front. A client
 * acknowledges a reply only as part of a later write, so the newest reply is always kept. After a restart, the
 * session's last cxid is recovered from that reply's stored row.
 */
final class ReplyTable {
    private static final int CAPACITY_MIN = 8;

    /** The ring buffer never shrinks below this capacity, so that ordinary pipelining causes no reallocation. */
    private static final int CAPACITY_KEPT = 32;

    /** The ring buffer shrinks when less than 1/SPARSE_DIVISOR of its capacity is used. */
    private static final int SPARSE_DIVISOR = 8;

    private byte[] @Nullable [] ring = new byte[CAPACITY_MIN] @Nullable [];

    /** The row hash of each reply. */
    private long[] hashes = new long[CAPACITY_MIN];

    private long first = 1;
    private long last;
    private long bytes;

    /** The first cxid whose reply has been flushed to the store. */
    private long flushedFrom = 1;
    /** The last cxid whose reply has been flushed to the store. */
    private long flushedTo;

    /** The cxid of the oldest kept reply; {@link #last} + 1 if there is none. */
    long first() {
        return first;
    }

    /** The last applied cxid; 0 for none. */
    long last() {
        return last;
    }

    /** The highest cxid whose reply has been acknowledged and dropped; 0 for none. */
    long acked() {
        return first - 1;
    }

    /** The zxid of the last applied write. */
    long lastZxid() {
        return RecordedReplies.zxidOf(at(last));
    }

    /** The bytes that this table counts against {@code replyBytesTotalMax}; see {@link RecordedReplies#charge}. */
    long charge() {
        return RecordedReplies.charge(count(), bytes);
    }

    /** Whether unacknowledged replies were evicted. If so, the oldest kept reply is an eviction marker. */
    boolean wasEvicted() {
        return count() > 0 && RecordedReplies.isEvictionMarker(at(first));
    }

    /** The hash of the oldest reply kept. */
    long firstHash() {
        return hashes[slot(first)];
    }

    /** The number of kept replies. */
    long count() {
        return last - first + 1;
    }

    /** The total size of the kept replies. */
    long bytes() {
        return bytes;
    }

    /** The total size of the replies after this cxid. */
    long bytesAfter(long cxid) {
        long left = bytes;
        for (long gone = first; gone <= Math.min(cxid, last); gone++) {
            left -= RecordedReplies.length(at(gone));
        }
        return left;
    }

    /** Returns the encoded reply; null if the write has not been applied or its reply was dropped. */
    byte @Nullable [] find(long cxid) {
        return cxid < first || cxid > last ? null : RecordedReplies.unpack(at(cxid));
    }

    void add(long cxid, byte[] reply, long hash) {
        Invariant.check(
                cxid == last + 1, "cannot record the reply to cxid %d: the last recorded cxid is %d", cxid, last);
        int size = (int) (last - first + 1);
        if (size == ring.length) {
            resize(Math.multiplyExact(ring.length, 2));
        } else if (ring.length > CAPACITY_KEPT && size < ring.length / SPARSE_DIVISOR) {
            resize(Math.max(CAPACITY_KEPT, Integer.highestOneBit(size) * 4));
        }
        ring[slot(cxid)] = RecordedReplies.pack(reply);
        hashes[slot(cxid)] = hash;
        last = cxid;
        bytes += RecordedReplies.length(reply);
    }

    /** Prepares an empty table for restoring stored replies, starting at this cxid. */
    void restoreFrom(long cxid) {
        first = cxid;
        last = cxid - 1;
        flushedFrom = cxid;
    }

    /** Like {@link #add}, for a reply that is already in the store. */
    void restore(long cxid, byte[] reply, long hash) {
        add(cxid, reply, hash);
        flushedTo = cxid;
    }

    void removeFirst() {
        bytes -= RecordedReplies.length(at(first));
        ring[slot(first)] = null;
        first++;
    }

    /** Replaces the table's only reply and flushes the changed row at once. The table must hold exactly one reply. */
    void replaceOnly(SessionId id, byte[] reply, SessionTable.Sink sink) {
        Invariant.check(count() == 1, "the reply table of session %s must hold exactly one reply", id);
        long cxid = last;
        sink.replyRemoved(firstHash());
        removeFirst();
        flushRows(id, sink);
        restoreFrom(cxid);
        flushedTo = cxid - 1;
        add(cxid, reply, sink.replyAdded(id, cxid, reply));
        flushRows(id, sink);
    }

    /** Reports the rows added and removed since the last call. A reply that was both added and removed is skipped. */
    void flushRows(SessionId id, SessionTable.Sink sink) {
        for (long cxid = flushedFrom; cxid <= flushedTo && cxid < first; cxid++) {
            sink.replyRowRemoved(id, cxid);
        }
        for (long cxid = Math.max(first, flushedTo + 1); cxid <= last; cxid++) {
            sink.replyRowAdded(id, cxid, at(cxid));
        }
        flushedFrom = first;
        flushedTo = last;
    }

    /** All kept replies, oldest first, in the form that {@link RecordedReplies#pack} returns. */
    List<byte[]> replies() {
        List<byte[]> all = new ArrayList<>((int) (last - first + 1));
        for (long cxid = first; cxid <= last; cxid++) {
            all.add(at(cxid));
        }
        return all;
    }

    private void resize(int capacity) {
        int size = (int) count();
        byte[] @Nullable [] resized = new byte[capacity] @Nullable [];
        long[] resizedHashes = new long[resized.length];
        for (int i = 0; i < size; i++) {
            long cxid = first + i;
            int to = (int) (cxid & resized.length - 1);
            resized[to] = at(cxid);
            resizedHashes[to] = hashes[slot(cxid)];
        }
        ring = resized;
        hashes = resizedHashes;
    }

    private byte[] at(long cxid) {
        byte[] reply = ring[slot(cxid)];
        if (reply == null) {
            throw new Invariant.Broken("the reply table for cxids " + first + " to " + last + " lacks cxid " + cxid);
        }
        return reply;
    }

    private int slot(long cxid) {
        return (int) (cxid & ring.length - 1);
    }
}
