package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import org.jspecify.annotations.Nullable;

/** The role of a leader, as its replica uses it; {@link AtomicBroadcast} says what each means. */
public interface Leadership extends PeerRole {
    AtomicBroadcast.Availability availability();

    boolean hasDiskRoom();

    boolean hasDiskReserve();

    /** Null when there is no number left; then this peer leads no more. */
    @Nullable Zxid propose(byte[] payload);

    void requestReadIndex(long token);

    long quorumHeardAt();

    int servingFollowers();

    /** Begins to hand over to that peer, or to any, unless that is under way. */
    void handOver(@Nullable PeerId to);

    @Nullable String whyNotHandOver(@Nullable PeerId to);
}
