package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.Role;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages of Zab. F is a follower and L the leader; the paper's names are in brackets.
 *
 * <pre>
 *   election      any → any  Vote
 *   catch-up      D → C      LogOffer, from a donor D to a candidate C that lags behind it
 *                 C → D      LogRequest; D then synchronizes C as a leader would, up to NewLeader
 *   discovery     F → L      FollowerInfo [CEPOCH]
 *                 L → F      LeaderInfo [NEWEPOCH]
 *                 F → L      AckEpoch [ACK-E]
 *   synchronize   L → F      Diff | Trunc | Snap, Proposals..., NewLeader [NEWLEADER]
 *                 F → L      TruncRefused, SyncProgress..., AckNewLeader [ACK-LD]
 *                 L → F      UpToDate [COMMIT-LD]
 *   broadcast     L → F      Proposals [PROPOSE], Stored, Commit [COMMIT]
 *                 F → L      Ack [ACK]
 *   any time      L → F      Ping, Admit, TakeOver
 *                 F → L      Pong
 * </pre>
 */
public sealed interface ZabMessage extends PeerMessage {
    /** Calls the role's method for this kind of message. */
    void handledBy(PeerId from, Handler role);

    @Override
    default Lane lane() {
        return Lane.LOG;
    }

    /** A visitor that each role implements, so that every role must handle every message. */
    interface Handler {
        void onVote(PeerId from, Vote vote);

        /** Only a peer without a leader has a use for this message and the next. */
        default void onLogOffer(PeerId from, LogOffer offer) {}

        default void onLogRequest(PeerId from, LogRequest request) {}

        void onFollowerInfo(PeerId from, FollowerInfo info);

        void onLeaderInfo(PeerId from, LeaderInfo info);

        void onAckEpoch(PeerId from, AckEpoch ack);

        void onDiff(PeerId from, Diff diff);

        void onTrunc(PeerId from, Trunc trunc);

        void onTruncRefused(PeerId from, TruncRefused refused);

        void onSnap(PeerId from, Snap snap);

        void onSyncProgress(PeerId from, SyncProgress progress);

        void onNewLeader(PeerId from, NewLeader newLeader);

        void onAckNewLeader(PeerId from, AckNewLeader ack);

        void onUpToDate(PeerId from, UpToDate upToDate);

        void onProposals(PeerId from, Proposals proposals);

        void onAck(PeerId from, Ack ack);

        /** Only a follower has a use for this message. */
        default void onStored(PeerId from, Stored stored) {}

        void onCommit(PeerId from, Commit commit);

        void onPing(PeerId from, Ping ping);

        void onPong(PeerId from, Pong pong);

        void onAdmit(PeerId from, Admit admit);

        void onTakeOver(PeerId from, TakeOver takeOver);
    }

    /**
     * A leader election message. A LOOKING peer sends its vote; other peers respond with their current leader.
     *
     * @param round the sender's election round. A follower or leader sends the round in which the current leader was
     *     elected
     * @param candidate null if the sender is LOOKING and may not vote, or knows of no candidate that could lead it
     */
    record Vote(Role role, long round, @Nullable Candidate candidate) implements ZabMessage {
        @Override
        public Lane lane() {
            return Lane.LIVE;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onVote(from, this);
        }
    }

    /** Tells a candidate that the sender has a newer log, but cannot lead because it does not reach a quorum. */
    record LogOffer(long currentEpoch, Zxid last) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onLogOffer(from, this);
        }
    }

    /**
     * Accepts a {@link LogOffer}, and reports the end of the sender's log.
     *
     * @param session the offered epoch, and a new join count of the sender
     */
    record LogRequest(ZabFollowerSession session, Zxid last, long chain) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onLogRequest(from, this);
        }
    }

    /**
     * Asks to follow the receiver.
     *
     * @param join how many times the sender has started following a leader; identifies the new follower session
     * @param acceptedEpoch the highest epoch that the sender has durably promised
     * @param voter whether the sender's promises and acknowledgements count
     */
    record FollowerInfo(long ensembleId, long join, long acceptedEpoch, boolean voter) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onFollowerInfo(from, this);
        }
    }

    /** Proposes the new epoch, which is in {@code session}. */
    record LeaderInfo(ZabFollowerSession session) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onLeaderInfo(from, this);
        }
    }

    /**
     * Promises the proposed epoch, and reports the end of the follower's log.
     *
     * @param counts whether this promise counts toward the quorum; false if the follower had already promised this
     *     epoch, possibly to another leader
     */
    record AckEpoch(ZabFollowerSession session, boolean counts, long currentEpoch, Zxid last, long chain)
            implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onAckEpoch(from, this);
        }
    }

    /** The follower's log, which ends at {@code from}, is a prefix of the leader's. The missing entries follow. */
    record Diff(ZabFollowerSession session, Zxid from, long chain) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onDiff(from, this);
        }
    }

    /**
     * Tells the follower to delete its log entries after {@code to}. The follower does so only if it has entry {@code
     * to} with this chain hash.
     */
    record Trunc(ZabFollowerSession session, Zxid to, long chain) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onTrunc(from, this);
        }
    }

    /**
     * Rejects a TRUNC, because the follower lacks the entry to truncate to.
     *
     * @param held the follower's last entry before the requested truncation point; null if the follower cannot truncate
     *     to such an entry
     */
    record TruncRefused(
            ZabFollowerSession session, @Nullable Zxid held, long chain) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onTruncRefused(from, this);
        }
    }

    /** Starts a snapshot transfer: the follower downloads the snapshot at {@code zxid}, and later entries follow. */
    record Snap(ZabFollowerSession session, long transfer, Zxid zxid, long chain, long digest) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onSnap(from, this);
        }
    }

    /** Flow control: the follower has received the entries up to {@code received}, but not persisted them. */
    record SyncProgress(ZabFollowerSession session, Zxid received) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onSyncProgress(from, this);
        }
    }

    /**
     * Tells the follower that the new epoch's initial history ends at {@code last}. The follower must persist that
     * history and the new epoch in one atomic step.
     */
    record NewLeader(ZabFollowerSession session, Zxid last, long chain) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onNewLeader(from, this);
        }
    }

    /** The entries up to {@code last} and the new epoch are durable at the follower. */
    record AckNewLeader(ZabFollowerSession session, Zxid last) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onAckNewLeader(from, this);
        }
    }

    /** A quorum has the initial history, so the follower may serve. Carries the current commit position. */
    record UpToDate(ZabFollowerSession session, Zxid committed) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onUpToDate(from, this);
        }
    }

    /** The next log entries, during both synchronization and broadcast. */
    record Proposals(ZabFollowerSession session, List<ReplicatedEntry> entries) implements ZabMessage {
        public Proposals {
            entries = List.copyOf(entries);
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onProposals(from, this);
        }
    }

    /** All entries up to {@code last} are durable at the follower. */
    record Ack(ZabFollowerSession session, Zxid last) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onAck(from, this);
        }
    }

    /**
     * All entries up to {@code last} are durable at the leader, which forms a quorum with the receiver. So they are
     * committed as soon as they are durable at the receiver.
     */
    record Stored(ZabFollowerSession session, Zxid last) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onStored(from, this);
        }
    }

    /** All entries up to {@code last} are committed. */
    record Commit(ZabFollowerSession session, Zxid last) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onCommit(from, this);
        }
    }

    /** The leader's heartbeat. The follower responds with a {@link Pong} for the same round. */
    record Ping(ZabFollowerSession session, long round) implements ZabMessage {
        @Override
        public Lane lane() {
            return Lane.LIVE;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onPing(from, this);
        }
    }

    /** Confirms that the sender still follows this leader and has not promised a newer epoch. */
    record Pong(ZabFollowerSession session, long round, boolean diskLow) implements ZabMessage {
        @Override
        public Lane lane() {
            return Lane.LIVE;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onPong(from, this);
        }
    }

    /**
     * Promotes a learner to voter. The leader first waits for the learner to catch up, then confirms with a quorum of
     * other peers that it is still the leader, and only then sends this message.
     */
    record Admit(ZabFollowerSession session) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onAdmit(from, this);
        }
    }

    /** Leader transfer: the leader is stepping down. The receiver has the whole log and should start an election. */
    record TakeOver(ZabFollowerSession session) implements ZabMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onTakeOver(from, this);
        }
    }
}
