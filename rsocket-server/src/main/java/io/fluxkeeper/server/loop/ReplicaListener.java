package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.Members;
import java.util.List;

/** Events of the replica for its host. Called on the replica's thread; never blocks, never throws. */
public interface ReplicaListener {
    void statusChanged(Effect.Status status);

    /** It has taken over its leader's history. */
    void synchronizedWithLeader(Effect.Synchronized how);

    /** Majorities of other peers decide from now on, or are about to. */
    void membersChanged(Members members);

    /** Everything up to {@code zxid} has been applied here. */
    void applied(Zxid zxid);

    /** The states of those peers differ from this leader's, and no quorum shows which one is right. */
    void statesDiffer(Zxid zxid, List<PeerId> peers);

    /**
     * A client was given what access control lists would refuse it, were they enforced.
     *
     * @param first whether the same was not said before
     */
    void wouldRefuse(String who, String what, boolean first);

    /** There is as much at and below a path as its quota allows, or more. @param what it does about that */
    void quotaReached(String path, String what);

    /** This peer rejects requests because a budget of the replicated state is full. */
    void limitReached(String message);

    /** This peer, as the leader, has ended a session that was silent for too long. */
    void sessionExpired(SessionId session, Zxid zxid);

    /** A transaction hit a bug and was refused by all peers. */
    void defect(Zxid zxid, RuntimeException defect);

    /** After {@code ShutDown}: nothing is left to hand over. */
    void readyToStop();
}
