package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect.When;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import java.util.List;

/**
 * The messages of Multi-Paxos. C is a candidate, P any other peer, L the leader and F a follower.
 *
 * <pre>
 *   pre-vote    C → P   Probe                 P → C   ProbeAnswer
 *   phase 1     C → P   Prepare [1a]          P → C   Promise [1b] | Nack
 *               C → P   Fetch                 P → C   Learn | Snap
 *   phase 2     L → F   Accept [2a], Snap     F → L   Join, Accepted [2b] | Nack
 *               L → F   Stored, Decided
 *   any time    L → F   Heartbeat, Admit, TakeOver
 *               F → L   Pong
 * </pre>
 */
public sealed interface PaxosMessage extends PeerMessage {
    /** Calls the role's method for this kind of message. */
    void handledBy(PeerId from, Handler role);

    /**
     * When this message may be sent. With DURABLE, the default, the message waits until the sender's journal records
     * are durable, because its content must remain true after a crash. With NOW, the message is sent immediately. NOW
     * suits requests, proposed values and decisions, which make no claim about the sender's disk.
     */
    default When when() {
        return When.DURABLE;
    }

    @Override
    default Lane lane() {
        return Lane.LOG;
    }

    /** A visitor that each role implements. A role ignores the messages that are stale or premature for it. */
    interface Handler {
        default void onProbe(PeerId from, Probe probe) {}

        default void onProbeAnswer(PeerId from, ProbeAnswer answer) {}

        default void onPrepare(PeerId from, Prepare prepare) {}

        default void onPromise(PeerId from, Promise promise) {}

        default void onNack(PeerId from, Nack nack) {}

        default void onFetch(PeerId from, Fetch fetch) {}

        default void onLearn(PeerId from, Learn learn) {}

        default void onSnap(PeerId from, Snap snap) {}

        default void onHeartbeat(PeerId from, Heartbeat heartbeat) {}

        default void onPong(PeerId from, Pong pong) {}

        default void onJoin(PeerId from, Join join) {}

        default void onAccept(PeerId from, Accept accept) {}

        default void onAccepted(PeerId from, Accepted accepted) {}

        default void onStored(PeerId from, Stored stored) {}

        default void onDecided(PeerId from, Decided decided) {}

        default void onAdmit(PeerId from, Admit admit) {}

        default void onTakeOver(PeerId from, TakeOver takeOver) {}
    }

    /**
     * A pre-vote request. It precedes phase 1, so that a peer that cannot win does not drive ballots up. In phase 1,
     * the candidate uses it to confirm its promises.
     *
     * @param probe the sender's id for this pre-vote
     * @param last the sender has a value for every slot up to this one
     */
    record Probe(long probe, Zxid last) implements PaxosMessage {
        @Override
        public Lane lane() {
            return Lane.LIVE;
        }

        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onProbe(from, this);
        }
    }

    /**
     * A pre-vote response, which is not binding.
     *
     * @param promised the sender's promised ballot, which a candidate must exceed
     */
    record ProbeAnswer(long probe, boolean granted, Ballot promised) implements PaxosMessage {
        @Override
        public Lane lane() {
            return Lane.LIVE;
        }

        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onProbeAnswer(from, this);
        }
    }

    /**
     * Phase 1a: asks for a promise for all slots, and for the values accepted from slot {@code from} on. Sent again for
     * each further page.
     *
     * @param takeOver whether this is a leader transfer, so that the receiver promises even if its current leader is
     *     still alive
     */
    record Prepare(Ballot ballot, Zxid from, boolean takeOver) implements PaxosMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onPrepare(from, this);
        }
    }

    /**
     * Phase 1b: promises not to accept values with a lower ballot.
     *
     * @param from the first slot requested
     * @param votes the sender's accepted but undecided values from that slot on, in slot order
     * @param more whether more pages follow; the promise counts only once all have arrived
     * @param decided the sender's last decided slot; the candidate can fetch the entries up to it
     * @param synced the sender's synced ballot, below which all votes are void
     */
    record Promise(
            Ballot ballot, Zxid from, List<DurableRecord.Accepted> votes, boolean more, Zxid decided, Ballot synced)
            implements PaxosMessage {
        public Promise {
            votes = List.copyOf(votes);
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onPromise(from, this);
        }
    }

    /** Rejects a ballot, because the sender has promised a higher one. */
    record Nack(Ballot refused, Ballot promised) implements PaxosMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onNack(from, this);
        }
    }

    /** A candidate requests the decided entries after {@code after} from a peer that has promised its ballot. */
    record Fetch(Ballot ballot, Zxid after) implements PaxosMessage {
        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onFetch(from, this);
        }
    }

    /** The response to {@link Fetch}: the next decided entries. */
    record Learn(Ballot ballot, List<ReplicatedEntry> entries) implements PaxosMessage {
        public Learn {
            entries = List.copyOf(entries);
        }

        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onLearn(from, this);
        }
    }

    /**
     * Starts a snapshot transfer to a peer that cannot catch up from the log. If the receiver is a candidate rather
     * than a follower, {@code session} holds the candidate's ballot and a join count of 0.
     */
    record Snap(PaxosFollowerSession session, long transfer, Zxid zxid, long chain, long digest)
            implements PaxosMessage {
        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onSnap(from, this);
        }
    }

    /** The leader's heartbeat. A follower responds with a {@link Pong} for the same round. */
    record Heartbeat(Ballot ballot, long round) implements PaxosMessage {
        @Override
        public Lane lane() {
            return Lane.LIVE;
        }

        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onHeartbeat(from, this);
        }
    }

    /**
     * Confirms that the sender still follows this leader and has not promised a higher ballot.
     *
     * @param round the heartbeat's round; 0, which confirms nothing, until the leader's ballot is the sender's synced ballot
     */
    record Pong(PaxosFollowerSession session, long round, boolean diskLow) implements PaxosMessage {
        @Override
        public Lane lane() {
            return Lane.LIVE;
        }

        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onPong(from, this);
        }
    }

    /**
     * Starts a follower session. The sender has promised the leader's ballot, and requests the values that it lacks.
     *
     * @param decided the sender's last decided slot, which is durable on the sender's disk
     * @param chain the chain hash at {@code decided}
     * @param voter whether the sender's acceptances count toward a quorum
     */
    record Join(PaxosFollowerSession session, long ensembleId, Zxid decided, long chain, boolean voter)
            implements PaxosMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onJoin(from, this);
        }
    }

    /**
     * Phase 2a: proposes these values for the consecutive slots after {@code after}. Without values, it says that the follower
     * now has all values that the leader recovered in phase 1.
     */
    record Accept(PaxosFollowerSession session, Zxid after, List<byte[]> payloads) implements PaxosMessage {
        public Accept {
            payloads = List.copyOf(payloads);
        }

        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onAccept(from, this);
        }
    }

    /**
     * Phase 2b: for every slot up to {@code last}, the sender knows the decision or has accepted the leader's value.
     */
    record Accepted(PaxosFollowerSession session, Zxid last) implements PaxosMessage {
        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onAccepted(from, this);
        }
    }

    /**
     * The leader's own phase 2b: it has durably accepted its values for all slots up to {@code last}. It forms a quorum
     * with the receiver, so the values are chosen as soon as the receiver has durably accepted them too.
     */
    record Stored(PaxosFollowerSession session, Zxid last) implements PaxosMessage {
        /** The message names only slots that are durable already. */
        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onStored(from, this);
        }
    }

    /**
     * Tells a follower that the values it accepted from this leader are chosen for all slots up to {@code last}.
     *
     * @param chain the chain hash at {@code last}
     * @param serve whether the follower has caught up and may start serving
     */
    record Decided(PaxosFollowerSession session, Zxid last, long chain, boolean serve) implements PaxosMessage {
        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onDecided(from, this);
        }
    }

    /**
     * Promotes a learner to voter. The leader first waits for the learner to catch up, then confirms with a quorum of
     * other peers that it is still the leader, and only then sends this message.
     */
    record Admit(PaxosFollowerSession session) implements PaxosMessage {
        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onAdmit(from, this);
        }
    }

    /**
     * Leader transfer: the leader is stepping down, and the receiver, which has the whole log, should start phase 1.
     */
    record TakeOver(PaxosFollowerSession session) implements PaxosMessage {
        @Override
        public When when() {
            return When.NOW;
        }

        @Override
        public void handledBy(PeerId from, Handler role) {
            role.onTakeOver(from, this);
        }
    }
}
