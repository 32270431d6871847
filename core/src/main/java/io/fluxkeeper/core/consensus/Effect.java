package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.consensus.membership.Lineage;
import org.jspecify.annotations.Nullable;

/**
 * An action that the consensus state machine asks its host (the replica) to perform. The host must perform effects in
 * the order in which they were emitted.
 */
public sealed interface Effect {
    /** Calls the handler's method for this kind of effect. */
    void handledBy(Handler handler);

    /**
     * A visitor for effects. Adding a kind of effect causes a compile error in every visitor that does not handle it.
     */
    interface Handler extends TransferHandler {
        void onPersist(Persist effect);

        void onSend(Send effect);

        void onDeliver(Deliver effect);

        void onStatusChanged(StatusChanged effect);

        void onDisconnect(Disconnect effect);

        void onReadIndexReady(ReadIndexReady effect);

        void onSynchronized(Synchronized effect);

        void onMembersChanged(MembersChanged effect);

        void onReadIndexLost(ReadIndexLost effect);

        void onLeaderTransferDone(LeaderTransferDone effect);
    }

    /** A step of a snapshot transfer, which the replica performs. */
    sealed interface SnapshotStep extends Effect {
        /** Like {@link #handledBy(Handler)}, for a handler of snapshot transfers only. */
        void handledBy(TransferHandler handler);

        @Override
        default void handledBy(Handler handler) {
            handledBy((TransferHandler) handler);
        }
    }

    /** A visitor for the steps of a snapshot transfer. */
    interface TransferHandler {
        void onPinSnapshot(PinSnapshot effect);

        void onReleaseSnapshot(ReleaseSnapshot effect);

        void onFetchSnapshot(FetchSnapshot effect);

        void onDiscardSnapshot(DiscardSnapshot effect);

        void onInstallSnapshot(InstallSnapshot effect);
    }

    /** Adds the record to the open journal batch ({@link Effects#openBatch}). */
    record Persist(DurableRecord record) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onPersist(this);
        }
    }

    /**
     * Sends a message over the link with the given id. If that link has closed, the message is silently dropped, even
     * if there is a newer link to the same peer.
     */
    record Send(PeerId to, long link, PeerMessage message, When when) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSend(this);
        }
    }

    /** When a message may be sent. */
    enum When {
        /**
         * The default. The message is held back until all previously emitted journal records are durable, including
         * those emitted for earlier inputs.
         */
        DURABLE,
        /**
         * The replica sends the message immediately, but never ahead of an earlier message in the same
         * {@link PeerMessage.Lane}. Use this only for messages that make no claim about this peer's disk: proposals,
         * commits, a leader's synchronization messages, pings, forwarded requests, and votes based on durable state.
         */
        NOW
    }

    /** Applies an entry that is committed and locally durable. Entries are delivered once each, in zxid order. */
    record Deliver(ReplicatedEntry entry) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onDeliver(this);
        }
    }

    /** The role, leader or epoch changed, or this peer started or stopped serving. */
    record StatusChanged(Status status) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onStatusChanged(this);
        }
    }

    /** Closes an unusable connection to a peer, so that the two peers reconnect. */
    record Disconnect(PeerId peer, long link, String reason) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onDisconnect(this);
        }
    }

    /**
     * Asks the replica to pin its last checkpoint, so that the checkpoint stays readable while another peer downloads
     * it as a snapshot. The replica responds with {@link Input.SnapshotPinned}.
     */
    record PinSnapshot(PeerId to, long link, long transfer) implements SnapshotStep {
        @Override
        public void handledBy(TransferHandler handler) {
            handler.onPinSnapshot(this);
        }
    }

    /** Releases a pinned snapshot. */
    record ReleaseSnapshot(long transfer) implements SnapshotStep {
        @Override
        public void handledBy(TransferHandler handler) {
            handler.onReleaseSnapshot(this);
        }
    }

    /**
     * Downloads a pinned snapshot into a new file. The replica responds with SnapshotFetched or SnapshotFetchFailed.
     */
    record FetchSnapshot(PeerId from, long link, long transfer, Zxid zxid, long digest) implements SnapshotStep {
        @Override
        public void handledBy(TransferHandler handler) {
            handler.onFetchSnapshot(this);
        }
    }

    /** Deletes a downloaded snapshot, because the synchronization that requested it was aborted. */
    record DiscardSnapshot(long transfer, String file) implements SnapshotStep {
        @Override
        public void handledBy(TransferHandler handler) {
            handler.onDiscardSnapshot(this);
        }
    }

    /**
     * Replaces the in-memory state with a downloaded snapshot, before the next Deliver. The journal already holds the
     * SnapshotInstalled record for this file.
     *
     * @param keepOld whether to keep the old state file for the operator, because that file may have changes that the
     *     snapshot lacks
     */
    record InstallSnapshot(long transfer, String file, Zxid zxid, long digest, boolean keepOld)
            implements SnapshotStep {
        public static InstallSnapshot of(Input.SnapshotFetched fetched) {
            return new InstallSnapshot(
                    fetched.transfer(),
                    fetched.file(),
                    fetched.zxid(),
                    fetched.digest(),
                    fetched.lineage() != Lineage.GOES_ON);
        }

        @Override
        public void handledBy(TransferHandler handler) {
            handler.onInstallSnapshot(this);
        }
    }

    /**
     * A quorum has confirmed the read index. Every entry that was committed when the index was requested is at or
     * before {@code zxid}.
     */
    record ReadIndexReady(long token, Zxid zxid) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadIndexReady(this);
        }
    }

    /**
     * This peer has synchronized with its leader. Informational only.
     *
     * @param begin the position that the received entries follow: this peer's previous last entry (DIFF), the
     *     truncation point (TRUNC) or the snapshot's position (SNAP)
     * @param entryCount the number of entries received after {@code begin}
     */
    record Synchronized(PeerId leader, SyncMode mode, Zxid begin, int entryCount) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onSynchronized(this);
        }
    }

    /** A membership change started or was committed. Informational only. */
    record MembersChanged(JointConfig members) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onMembersChanged(this);
        }
    }

    /** How a follower catches up with its leader before it serves. */
    enum SyncMode {
        /** The follower receives the missing entries. */
        DIFF,
        /** The follower truncates its log, then receives the missing entries. */
        TRUNC,
        /** The follower receives a snapshot, then the entries after it. */
        SNAP
    }

    /** The read index could not be confirmed, because this peer lost leadership. */
    record ReadIndexLost(long token) implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onReadIndexLost(this);
        }
    }

    /**
     * A leader transfer request has finished. Either this peer has stepped down, or no transfer was possible because
     * this peer was not the leader or is the only peer.
     */
    record LeaderTransferDone() implements Effect {
        @Override
        public void handledBy(Handler handler) {
            handler.onLeaderTransferDone(this);
        }
    }

    /**
     * A peer's consensus status.
     *
     * @param leader null if no leader is known
     * @param link the link to the leader; 0 if this peer is the leader or knows none
     * @param serving whether the peer is part of an established quorum, so that it accepts proposals (leader) or
     *     forwards writes (follower)
     * @param note a message for the operator; null if there is none
     * @param stalled whether the peer is not serving because its disk is stalled. In that case, clients should not wait
     *     at this peer for an election to finish
     */
    record Status(
            Role role,
            Membership membership,
            long epoch,
            @Nullable PeerId leader,
            long link,
            boolean serving,
            @Nullable String note,
            boolean stalled) {

        /** The status of a peer whose disk is not stalled. */
        public Status(
                Role role,
                Membership membership,
                long epoch,
                @Nullable PeerId leader,
                long link,
                boolean serving,
                @Nullable String note) {
            this(role, membership, epoch, leader, link, serving, note, false);
        }
    }
}
