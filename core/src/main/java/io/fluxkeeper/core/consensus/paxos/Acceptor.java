package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.log.AcceptedTail;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * The Paxos acceptor, active in every role. One promise covers all slots, and each slot follows the rules of
 * {@link SlotAcceptor}. A response is sent only after the journal records that it depends on are durable.
 */
final class Acceptor {
    private final PaxosPeer peer;

    Acceptor(PaxosPeer peer) {
        this.peer = peer;
    }

    /**
     * Phase 1b: promises the candidate's ballot if allowed. A non-voting peer does not promise, because it may have
     * forgotten its earlier promises. A peer with a live leader does not promise either, except in a leader transfer.
     * Without this second rule, a candidate that can reach the followers but not the leader would depose the leader
     * again and again.
     *
     * @return whether this peer has promised the ballot
     */
    boolean promise(PeerId from, PaxosMessage.Prepare prepare, boolean hearsLeader) {
        Ballot ballot = prepare.ballot();
        peer.saw(ballot);
        if (!peer.eligibility().mayVote() || !ballot.isOf(from)) {
            return false;
        }
        if (rejectIfLower(from, ballot)) {
            return false;
        }
        if (ballot.isAbove(peer.log.promised())) {
            if (hearsLeader && !prepare.takeOver()) {
                return false;
            }
            peer.log.promise(ballot);
        }
        return true;
    }

    /** Sends the candidate a Promise message that lists one page of the values this peer has accepted. */
    void report(PeerId to, PaxosMessage.Prepare prepare) {
        List<DurableRecord.Accepted> page = new ArrayList<>();
        long bytes = 0;
        boolean more = false;
        for (DurableRecord.Accepted vote : peer.log.votesFrom(prepare.from())) {
            bytes += vote.size();
            if (bytes > peer.limits.messageBytesMax() && !page.isEmpty()) {
                more = true;
                break;
            }
            page.add(vote);
        }
        peer.send(
                to,
                new PaxosMessage.Promise(
                        prepare.ballot(), prepare.from(), page, more, peer.log.decided(), peer.synced()));
    }

    /**
     * Phase 2b: accepts the value for the slot.
     *
     * @return false, without accepting the value, if a higher ballot was promised
     */
    boolean accept(Ballot ballot, Zxid slot, byte[] value) {
        SlotAcceptor<byte[]> accepted = peer.log.slot(slot).accept(ballot, value);
        if (accepted == null) {
            return false;
        }
        peer.log.accept(slot, accepted);
        return true;
    }

    /** The next slot to accept under the current ballot. */
    Zxid nextSlotToAccept() {
        return AcceptedTail.next(peer.log.runEnd());
    }

    /**
     * If the ballot is below the promised one, sends a Nack and returns true. The proposer must then give up or retry
     * with a higher ballot.
     */
    boolean rejectIfLower(PeerId from, Ballot ballot) {
        if (!peer.log.promised().isAbove(ballot)) {
            return false;
        }
        peer.send(from, new PaxosMessage.Nack(ballot, peer.log.promised()));
        return true;
    }
}
