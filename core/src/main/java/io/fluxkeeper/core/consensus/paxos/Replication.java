package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.Zxid;
import java.util.List;

/**
 * Multi-Paxos log replication. Sends each follower its missing values (phase 2a) in slot order, as far as the
 * follower's send window allows. Then tells the follower which slots are decided. A follower that lags behind the
 * retained log gets a snapshot.
 */
final class Replication {
    private final PaxosPeer peer;
    private final PaxosLeading leading;

    Replication(PaxosPeer peer, PaxosLeading leading) {
        this.peer = peer;
        this.leading = leading;
    }

    /**
     * Starts replicating to a follower. The leader sends slots that are already decided as ordinary proposals. This is
     * safe, because the leader proposes exactly the value that was chosen for each such slot.
     */
    void begin(PaxosFollower follower) {
        boolean known = peer.log.valuesAfter(follower.sent(), 0) != null;
        boolean tooMuch = peer.log.history().bytesAfter(follower.sent()) > peer.limits.diffBytesMax();
        // A follower that has just installed a snapshot catches up from the log, however far it lags. A second snapshot
        // would not help, because the follower would fall just as far behind while installing it.
        if (!known || tooMuch && !peer.snapshots.hasInstalled(follower.id(), follower.sent())) {
            startSnapshotTransfer(follower);
        } else {
            peer.snapshots.onRejoined(follower.id(), follower.sent());
        }
    }

    void startSnapshotTransfer(PaxosFollower follower) {
        follower.awaitsSnapshot = true;
        peer.snapshots.start(follower.id(), follower.session);
    }

    /** Sends as many values as the window allows. Returns false if the follower had to be dropped. */
    private boolean pump(PaxosFollower follower) {
        while (!follower.awaitsSnapshot) {
            long windowLeft = peer.limits.windowBytes() - follower.inFlightBytes();
            if (windowLeft <= 0) {
                return true;
            }
            Zxid after = follower.sent();
            List<PaxosLog.Value> values =
                    peer.log.valuesAfter(after, Math.min(windowLeft, peer.limits.messageBytesMax()));
            if (values == null) {
                leading.drop(
                        follower,
                        "follower " + follower.id() + " fell behind: the leader no longer retains the log after zxid "
                                + after);
                return false;
            }
            // A value may exceed the send window only if nothing else is in flight.
            if (values.isEmpty() || values.get(0).size() > windowLeft && follower.inFlightBytes() > 0) {
                return true;
            }
            values.forEach(follower::sent);
            List<byte[]> payloads = values.stream().map(PaxosLog.Value::payload).toList();
            peer.send(follower.id(), new PaxosMessage.Accept(follower.session, after, payloads));
        }
        return true;
    }

    /** Sends pending values and decisions to the follower. */
    void endOfBatch(PaxosFollower follower) {
        if (pump(follower)) {
            sendEndOfRecovery(follower);
            sendDecided(follower);
            sendStored(follower);
        }
    }

    private void sendEndOfRecovery(PaxosFollower follower) {
        if (!follower.recoverySent
                && !follower.awaitsSnapshot
                && !leading.foundLast().isAfter(follower.sent())) {
            follower.recoverySent = true;
            peer.send(follower.id(), new PaxosMessage.Accept(follower.session, follower.sent(), List.of()));
        }
    }

    private void sendStored(PaxosFollower follower) {
        Zxid stored = leading.earlyCommit().nextReport(follower);
        if (stored != null) {
            peer.send(follower.id(), new PaxosMessage.Stored(follower.session, stored));
        }
    }

    /**
     * Tells the follower the last decided slot, but never a slot whose value has not been sent to it yet. The message
     * uses the same ordered channel as the values, so it cannot overtake them.
     */
    private void sendDecided(PaxosFollower follower) {
        if (follower.awaitsSnapshot) {
            return;
        }
        peer.log.retention().sent(follower.id(), follower.sent());
        Zxid last = Zxid.min(peer.log.decided(), follower.sent());
        boolean serve = !follower.serves && leading.isServing() && follower.isCaughtUp() && follower.isSynced();
        if (serve || last.isAfter(follower.decidedSent) && leading.earlyCommit().isWorthSending(follower, last)) {
            follower.serves |= serve;
            follower.decidedSent = last;
            long chain = peer.log.history().chainAt(last).orElseThrow();
            peer.send(follower.id(), new PaxosMessage.Decided(follower.session, last, chain, serve));
        }
    }
}
