package io.fluxkeeper.core.replica.host;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.util.SortedMap;

/** The replica's output to other peers. Called on the replica thread; must not block or throw. */
public interface PeerPort {
    /** Queues the frame on its peer link. If the link's queue is over its limit, closes the link instead. */
    void send(ReplicaEffect.SendFrame frame);

    void disconnect(PeerId peer, long link, String reason);

    /** From now on, rejects peers that do not support this semantics version. */
    default void requireVersion(int semanticsVersion) {}

    /**
     * Replaces the set of peers to keep links to.
     *
     * @param peers in the format of {@link ReplicaEffect.PeersWanted}
     */
    default void linkWith(SortedMap<PeerId, String> peers) {}

    /**
     * Performs a snapshot transfer step: PinSnapshot, ReleaseSnapshot, FetchSnapshot, DiscardSnapshot or
     * InstallSnapshot.
     */
    void stateTransfer(ReplicaEffect.StateTransfer effect);

    /** Fetches intact copies of damaged blobs from a linked peer. Never called if this peer has no peer links. */
    default void fetchValues(ReplicaEffect.FetchBlobs effect) {}
}
