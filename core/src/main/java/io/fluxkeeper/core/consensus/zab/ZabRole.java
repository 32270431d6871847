package io.fluxkeeper.core.consensus.zab;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.consensus.PeerRole;

/** One of Zab's three roles. A role handles every message and event. */
interface ZabRole extends PeerRole, ZabMessage.Handler {
    /** The vote that this role sends to peers that are LOOKING. */
    ZabMessage.Vote vote();

    /** Called for a new connection. Returns whether the role has sent its vote on it. */
    default boolean linkUp() {
        return false;
    }

    /** Called when a snapshot is ready to be sent. A role that sends none releases it. */
    void snapshotPinned(Input.SnapshotPinned pinned);

    default void snapshotReleased(long transfer) {}

    /** Returns whether the role accepts the snapshot. If not, the caller discards the snapshot file. */
    default boolean onSnapshotFetched(Input.SnapshotFetched fetched) {
        return false;
    }

    default void onSnapshotFetchFailed(Input.SnapshotFetchFailed failed) {}
}
