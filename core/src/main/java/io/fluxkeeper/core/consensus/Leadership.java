package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The leader's role, as the replica uses it. {@link AtomicBroadcast} documents the methods. */
public interface Leadership extends PeerRole {
    AtomicBroadcast.Availability availability();

    boolean hasDiskSpace();

    boolean hasDiskReserve();

    /** Returns null if the epoch has run out of zxids, in which case this peer steps down. */
    @Nullable Zxid propose(byte[] payload);

    void requestReadIndex(long token);

    long quorumHeardAt();

    /** On a leader, the serving followers, each with whether it is entitled to vote. */
    Map<PeerId, Boolean> servingFollowers();

    /** Starts a leader transfer to the given peer (null for any), unless one is already in progress. */
    void transferLeadership(@Nullable PeerId to);

    @Nullable String whyNoLeaderTransfer(@Nullable PeerId to);
}
