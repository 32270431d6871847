package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The Paxos learner, active in every role. It learns decided values from the leader's Decided messages, from another
 * peer's entries, or from a snapshot. Methods that return a string return an error message, or null on success.
 */
final class Learner {
    private final PaxosPeer peer;
    /** The snapshot being downloaded; null if there is none. */
    private PaxosMessage.@Nullable Snap fetching;

    private @Nullable PeerId sender;

    Learner(PaxosPeer peer) {
        this.peer = peer;
    }

    /**
     * Handles the leader's Decided message, which says that the values it proposed are chosen for all slots up to
     * {@code last}.
     */
    @Nullable String decided(Ballot ballot, Zxid last, long chain) {
        if (last.isAfter(peer.log.runEnd())) {
            return "gap in the log: the leader decided slots up to " + last + ", but this peer has accepted only up to "
                    + peer.log.runEnd();
        }
        peer.log.decide(last, ballot);
        OptionalLong ours = peer.log.history().chainAt(last);
        if (ours.isPresent() && ours.getAsLong() != chain && !peer.bootstrap.isVoter()) {
            // After an unsafe recovery, a non-voter's log may differ from the leader's. The leader misses the
            // difference if its own decided log was shorter when the non-voter joined. Return an error, so that this
            // peer rejoins and the leader compares the logs again.
            return "this peer's log differs from the leader's at or before " + last;
        }
        Invariant.check(
                ours.isEmpty() || ours.getAsLong() == chain,
                "this peer's decided log differs from the leader's at or before %s",
                last);
        return null;
    }

    /** Sends a candidate the decided entries that it lacks, or a snapshot if those entries have been trimmed. */
    void serveFetch(PeerId to, PaxosMessage.Fetch fetch) {
        if (peer.log.history().chainAt(fetch.after()).isPresent()) {
            List<ReplicatedEntry> entries = peer.log.history().after(fetch.after(), peer.limits.messageBytesMax());
            if (entries.isEmpty() || entries.get(entries.size() - 1).zxid().equals(peer.log.decided())) {
                peer.snapshots.release(to);
            } // otherwise keep retaining the log, because the candidate will fetch more entries
            peer.send(to, new PaxosMessage.Learn(fetch.ballot(), entries));
        } else {
            peer.snapshots.release(to);
            peer.snapshots.start(to, new PaxosFollowerSession(fetch.ballot(), 0));
        }
    }

    @Nullable String learn(List<ReplicatedEntry> entries) {
        Zxid end = peer.log.decided();
        long chain = peer.log.history().lastChain();
        for (ReplicatedEntry entry : entries) {
            if (!entry.zxid().follows(end) || !entry.isChainedTo(end, chain)) {
                return "gap in the log: received entry " + entry + " does not follow the last entry " + end;
            }
            end = entry.zxid();
            chain = entry.chain();
        }
        peer.log.learn(entries);
        return null;
    }

    // ---- snapshot transfer

    void fetch(PeerId from, PaxosMessage.Snap snap) {
        drop();
        fetching = snap;
        sender = from;
        peer.emit(new Effect.FetchSnapshot(from, peer.linkTo(from), snap.transfer(), snap.zxid(), snap.digest()));
    }

    boolean isFetching() {
        return fetching != null;
    }

    boolean awaits(long transfer) {
        return fetching != null && fetching.transfer() == transfer;
    }

    /**
     * Installs the downloaded snapshot and returns null. Returns an error message instead if the snapshot is not the
     * one that the sender announced.
     */
    @Nullable String fetched(Input.SnapshotFetched fetched) {
        PaxosMessage.Snap snap = fetching;
        PeerId from = sender;
        if (snap == null
                || from == null
                || !fetched.zxid().equals(snap.zxid())
                || fetched.chain() != snap.chain()
                || fetched.digest() != snap.digest()) {
            return "the downloaded snapshot (zxid " + fetched.zxid() + ") is not the one that the sender announced";
        }
        fetching = null;
        peer.log.install(fetched);
        peer.emit(new Effect.Synchronized(from, Effect.SyncMode.SNAP, fetched.zxid(), 0));
        return null;
    }

    /** Abandons the download. The snapshot is discarded when it arrives. */
    void drop() {
        fetching = null;
    }
}
