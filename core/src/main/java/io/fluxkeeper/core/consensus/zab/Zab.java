package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.RolePeer;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.MembershipStatus;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** One peer of a Zab ensemble. Each phase of the Zab paper is implemented in its own class. */
public final class Zab extends RolePeer<ZabRole> {
    private final ZabPeer peer;

    /** Creates a peer. If the ensemble is new, all configured peers must agree to bootstrap it. */
    public Zab(Ensemble ensemble, ZabTiming timing, RecoveredLog recovered, ZabLimits limits, long freshEnsembleId) {
        this(ensemble, timing, recovered, limits, ensemble.peers(), freshEnsembleId);
    }

    /**
     * Creates a peer that starts with a leader election.
     *
     * @param recovered the state recovered from this peer's disk
     * @param founders the peers that must agree to bootstrap the ensemble; at least a quorum
     * @param freshEnsembleId a random positive id for the ensemble, used if this peer is the one to propose it
     */
    public Zab(
            Ensemble ensemble,
            ZabTiming timing,
            RecoveredLog recovered,
            ZabLimits limits,
            SortedSet<PeerId> founders,
            long freshEnsembleId) {
        this(new ZabPeer(ensemble, timing, limits, recovered, founders, freshEnsembleId), recovered.note());
    }

    private Zab(ZabPeer peer, String note) {
        super(peer, peer.timing.diskStallTicks(), note);
        this.peer = peer;
        peer.setRoleChangeHandler(new Changes());
        setInitialRole(new FastLeaderElection(peer, null, false));
    }

    @Override
    protected void received(PeerId from, PeerMessage message) {
        if (message instanceof ZabMessage zab) {
            zab.handledBy(from, current());
        } else if (message instanceof MembershipStatus membershipStatus) {
            onMembershipStatus(from, membershipStatus);
        } else {
            Invariant.check(false, "not a Zab message: %s", message);
        }
    }

    @Override
    protected void linkedUp(PeerId other) {
        if (!current().linkUp()) {
            peer.send(other, current().vote());
        }
    }

    @Override
    protected void onBatchEnd() {
        if (current().isServing()) {
            peer.backoff.onServing();
        }
    }

    @Override
    protected long epoch() {
        return peer.log.currentEpoch();
    }

    @Override
    protected boolean rulesOutMissedRecovery(long leadership) {
        return leadership < peer.firstMissed();
    }

    @Override
    protected void snapshotPinned(Input.SnapshotPinned pinned) {
        current().snapshotPinned(pinned);
    }

    @Override
    protected void snapshotReleased(Input.SnapshotReleased released) {
        current().snapshotReleased(released.transfer());
    }

    @Override
    protected boolean snapshotFetched(Input.SnapshotFetched fetched) {
        return current().onSnapshotFetched(fetched);
    }

    @Override
    protected void snapshotFetchFailed(Input.SnapshotFetchFailed failed) {
        current().onSnapshotFetchFailed(failed);
    }

    private final class Changes implements ZabPeer.RoleChange {
        @Override
        public void startElection(String reason, @Nullable PeerId preferred) {
            note(reason);
            // A slow peer yields to others only in the first election after it stops serving. If that election fails,
            // this peer may be the only one whose log is new enough to lead.
            boolean yields = health().isSlow() && current().isServing();
            become(new FastLeaderElection(peer, preferred, yields));
        }

        @Override
        public void follow(PeerId leader) {
            become(new ZabFollowing(peer, leader));
        }

        @Override
        public void lead() {
            Map<PeerId, ZabMessage.FollowerInfo> waiting =
                    current() instanceof FastLeaderElection looking ? looking.waiting() : Map.of();
            become(new ZabLeading(peer, health(), waiting));
        }

        @Override
        public void statusChanged() {
            emitStatus();
        }
    }
}
