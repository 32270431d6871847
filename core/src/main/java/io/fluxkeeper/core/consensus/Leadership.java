package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The operations that the replica can call while this peer is the leader. {@link AtomicBroadcast} documents the
 * methods.
 */
public interface Leadership extends PeerRole {
    AtomicBroadcast.Availability availability();

    boolean hasDiskSpace();

    boolean hasDiskReserve();

    long highestOfQuorum(ToLongFunction<PeerId> value);

    /**
     * Appends the payload to the log and returns its zxid. If the epoch has run out of zxids, steps down and returns
     * null.
     */
    @Nullable Zxid propose(byte[] payload);

    void requestReadIndex(long token, @Nullable PeerId follower);

    long quorumHeardAt();

    /** Returns the serving followers, each mapped to true if it may vote. */
    Map<PeerId, Boolean> servingFollowers();

    /** Starts a leader transfer to the given peer (null for any), unless one is already in progress. */
    void transferLeadership(@Nullable PeerId to);

    @Nullable String whyNoLeaderTransfer(@Nullable PeerId to);
}
