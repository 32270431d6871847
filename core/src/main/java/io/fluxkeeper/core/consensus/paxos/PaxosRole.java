package io.fluxkeeper.core.consensus.paxos;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.PeerRole;
import org.jspecify.annotations.Nullable;

/** A Multi-Paxos peer's current role, which handles its messages and events. */
interface PaxosRole extends PeerRole, PaxosMessage.Handler {
    /** The ballot under which this peer leads or follows; null if it has no leader. */
    @Nullable Ballot ballot();

    /** Whether this peer is the leader or follows a live leader. If so, this peer does not support other candidates. */
    boolean hasLiveLeader();

    default void linkUp(PeerId peer) {}
}
