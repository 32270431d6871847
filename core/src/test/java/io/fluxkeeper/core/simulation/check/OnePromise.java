package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.zab.ZabMessage;
import java.util.Map;
import java.util.TreeMap;

/**
 * The precondition of I6: a peer makes a binding promise for an epoch at most once, and never for a lower epoch
 * afterwards. Two leaders in one epoch would require a peer that promised it to both.
 */
public final class OnePromise implements Checker {
    private final Map<PeerId, ? extends Disk> disks;
    /** The highest epoch for which each peer has made a binding promise. */
    private final TreeMap<PeerId, Long> promised = new TreeMap<>();

    public OnePromise(Map<PeerId, ? extends Disk> disks) {
        this.disks = disks;
    }

    /** A peer whose disk has lost its promises restarts as a learner, whose promises do not count. */
    @Override
    public void started(PeerId peer, RecoveredLog log) {
        if (log.membership() != Membership.FOUNDED || disks.get(peer).membership() != Membership.FOUNDED) {
            promised.remove(peer);
        }
    }

    @Override
    public void sent(PeerId from, PeerId to, PeerMessage message) {
        if (message instanceof ZabMessage.AckEpoch ack && ack.counts()) {
            long epoch = ack.session().epoch();
            Long before = promised.put(from, epoch);
            if (before != null && before >= epoch) {
                throw new Violation("one promise an epoch", "%s sends %s after it promised %s", from, ack, before);
            }
        }
    }
}
