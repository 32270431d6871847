package io.fluxkeeper.core.replica.host;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import java.util.List;

/**
 * Receives a replica's events on behalf of the peer that runs the replica. Called on the replica thread; must not block
 * or throw. A host without logs, metrics and a graceful shutdown needs only the abstract methods.
 */
public interface ReplicaListener {
    void statusChanged(Effect.Status status);

    /** This peer has synchronized its history with the leader's. */
    default void synchronizedWithLeader(Effect.Synchronized how) {}

    /** The set of voters has changed or is about to change. */
    default void membersChanged(JointConfig members) {}

    /** Everything up to {@code zxid} has been applied here. */
    default void applied(Zxid zxid) {}

    /** The states of these peers differ from this leader's state, and no quorum agrees on which state is correct. */
    void statesDiffer(Zxid zxid, List<PeerId> peers);

    /**
     * A request was allowed only because ACLs are not being enforced.
     *
     * @param first whether this is the first report of this violation
     */
    default void wouldRefuse(String who, String what, boolean first) {}

    /**
     * The subtree at {@code path} has reached or exceeded its quota.
     *
     * @param what describes the limit and its consequence
     */
    default void quotaReached(String path, String what) {}

    /** Reports a warning for the operator. */
    default void warn(String message) {}

    /** This peer, as the leader, has expired a session. */
    default void sessionExpired(SessionId session, Zxid zxid) {}

    /** A transaction hit a bug and was rejected by all peers. */
    void defect(Zxid zxid, RuntimeException defect);

    /** The peer can now stop. Called after a {@code ShutDown} input, once any leader transfer has finished. */
    default void readyToStop() {}
}
