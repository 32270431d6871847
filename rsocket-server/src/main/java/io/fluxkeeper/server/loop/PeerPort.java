package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.util.SortedMap;

/** The output to other peers. Called on the replica thread; never blocks, never throws. */
public interface PeerPort {
    /** Queues the frame for its link; a link whose queue exceeds its limit is closed instead. */
    void send(ReplicaEffect.SendFrame frame);

    void disconnect(PeerId peer, long link, String reason);

    /** From now on refuse peers that know only older semantics versions. */
    default void needVersion(int semanticsVersion) {}

    /** From now on have links with those alone. @param peers as {@link ReplicaEffect.PeersWanted} has them */
    default void linkWith(SortedMap<PeerId, String> peers) {}

    /** OfferState, ReleaseState, FetchState, DiscardState or InstallState. */
    void stateTransfer(ReplicaEffect.StateTransfer effect);

    /** Fetches damaged values from a linked peer; a port without links is never asked to. */
    default void fetchValues(ReplicaEffect.FetchValues effect) {}
}
