package io.fluxkeeper.core.simulation.check;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Effect;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.consensus.log.DurableRecord;
import io.fluxkeeper.core.consensus.log.RecoveredLog;
import io.fluxkeeper.core.consensus.log.ReplicatedEntry;
import io.fluxkeeper.core.consensus.membership.JointConfig;
import io.fluxkeeper.core.protocol.RecipeItem;
import io.fluxkeeper.core.protocol.RecipeRequest;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.core.replica.contract.ReplicaView;

/** Observes the simulation's events in order, and throws a {@link Violation} when an invariant is broken. */
public interface Checker {
    /** A process has recovered from disk and applied the entries known to be committed, up to {@code log.applied()}. */
    default void started(PeerId peer, RecoveredLog log) {}

    /** A peer has adopted this configuration, possibly before persisting it. */
    default void knows(PeerId peer, JointConfig members) {}

    /** A leader has proposed an entry in this configuration. */
    default void proposed(PeerId leader, Zxid zxid, JointConfig members) {}

    /** A peer has installed a snapshot. */
    default void installed(PeerId peer, Zxid zxid) {}

    /** A peer delivers an entry to its state machine. */
    default void delivered(PeerId peer, ReplicatedEntry entry) {}

    /** An entry was delivered for the first time on any peer, and the model has executed it. */
    default void executed(Model.Executed executed, long now) {}

    /** Reports the digest of a peer's state. */
    default void digest(PeerId peer, Zxid applied, long digest) {}

    default void statusChanged(PeerId peer, Effect.Status status, Zxid lastLogged) {}

    /** A peer requests a read index on its own behalf, not for a follower. */
    default void readIndexRequested(PeerId peer, long token) {}

    /** A leader has confirmed a read index, for itself or for a follower. */
    default void readIndexConfirmed(PeerId peer, long token, Zxid index) {}

    /** Multi-Paxos only: a vote has become durable on that peer's disk. */
    default void accepted(PeerId peer, DurableRecord.Accepted vote) {}

    /** A peer sends a message. */
    default void sent(PeerId from, PeerId to, PeerMessage message) {}

    /** A peer has finished a batch. */
    default void drained(PeerId peer, ReplicaView view, ReplicaConfig.Bounds bounds) {}

    /** A client begins a request. */
    default void invoked(Call call) {}

    /** A client has received a reply. Not called for errors that leave a write's outcome unknown. */
    default void answered(Call call) {}

    /** A client has received an item of a lock or consumer stream. */
    default void received(RecipeRequest stream, RecipeItem item) {}

    /** The reply to that request told the client that its session has ended. */
    default void sessionOver(Call call) {}

    /** The run is over. */
    default void ended() {}
}
