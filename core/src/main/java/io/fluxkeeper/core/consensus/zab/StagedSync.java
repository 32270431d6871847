package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data that a follower has received during synchronization, staged in memory. It is applied to the log atomically
 * at NEWLEADER. Until then the log is unchanged, and an interruption discards the staged data.
 */
final class StagedSync {
    private final Effect.SyncMode mode;
    private final Zxid begin;
    private final @Nullable Long transfer;
    private final long digest;
    private final long beginChain;
    private final List<ReplicatedEntry> entries = new ArrayList<>();
    private long bytes;
    private Input.@Nullable SnapshotFetched state;

    private StagedSync(Effect.SyncMode mode, Zxid begin, long beginChain, @Nullable Long transfer, long digest) {
        this.mode = mode;
        this.begin = begin;
        this.beginChain = beginChain;
        this.transfer = transfer;
        this.digest = digest;
    }

    /** DIFF: the staged entries extend the follower's log, which ends at {@code begin}. */
    static StagedSync diff(Zxid begin, long chain) {
        return new StagedSync(Effect.SyncMode.DIFF, begin, chain, null, 0);
    }

    /** TRUNC: the staged entries replace everything after {@code begin} in the follower's log. */
    static StagedSync trunc(Zxid begin, long chain) {
        return new StagedSync(Effect.SyncMode.TRUNC, begin, chain, null, 0);
    }

    /** SNAP: the staged entries follow a snapshot that is still to be downloaded. */
    static StagedSync snap(ZabMessage.Snap snap) {
        return new StagedSync(Effect.SyncMode.SNAP, snap.zxid(), snap.chain(), snap.transfer(), snap.digest());
    }

    Effect.SyncMode mode() {
        return mode;
    }

    Zxid begin() {
        return begin;
    }

    Zxid end() {
        return entries.isEmpty() ? begin : entries.get(entries.size() - 1).zxid();
    }

    private long endChain() {
        return entries.isEmpty() ? beginChain : entries.get(entries.size() - 1).chain();
    }

    /** Whether the staged data ends at {@code position} with this chain hash. */
    boolean endsAt(Zxid position, long chain) {
        return position.equals(end()) && chain == endChain();
    }

    /** Whether exactly this entry is already staged. */
    boolean holds(ReplicatedEntry entry) {
        int index = Collections.binarySearch(entries, entry, Comparator.comparing(ReplicatedEntry::zxid));
        return index >= 0 && entries.get(index).chain() == entry.chain();
    }

    List<ReplicatedEntry> entries() {
        return entries;
    }

    long bytes() {
        return bytes;
    }

    /** Stages the entry. Returns false, and stages nothing, if the entry does not directly follow the staged data. */
    boolean add(ReplicatedEntry entry) {
        if (!entry.zxid().follows(end()) || !entry.isChainedTo(end(), endChain())) {
            return false;
        }
        entries.add(entry);
        bytes += entry.size();
        return true;
    }

    /** The downloaded snapshot; null if the download has not finished, or if the mode is DIFF or TRUNC. */
    Input.@Nullable SnapshotFetched state() {
        return state;
    }

    boolean isFetching() {
        return transfer != null && state == null;
    }

    boolean isFor(long fetchedTransfer) {
        return transfer != null && transfer == fetchedTransfer;
    }

    /**
     * Stores the downloaded snapshot. Returns false, and stores nothing, if it is not the snapshot that the leader
     * announced.
     */
    boolean fetched(Input.SnapshotFetched fetched) {
        if (!fetched.zxid().equals(begin) || fetched.chain() != beginChain || fetched.digest() != digest) {
            return false;
        }
        state = fetched;
        return true;
    }
}
