package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/** Receives the items and requests that {@link Watches} produces. */
public interface WatchOutput {
    void emit(long connection, long subscription, List<WatchItem> items);

    void closeConnection(long connection, String reason);

    void end(long subscription, ServerReply.Refused why);

    /** Reports that a client receives an item for this znode only because ACLs are not enforced. */
    default void wouldHide(ZnodePath path, List<Identity> identities) {}

    /** Requests the ensemble's commit point (a read index). The result is passed to {@link Watches#committed}. */
    void requestCommitPoint();

    /** Requests change log rows from the store, starting at the key. They are passed to {@link Watches#changesRead}. */
    void readChanges(String fromKey, int bytesMax);

    /**
     * Whether the subscription's emitted items are waiting for blobs to be read from disk. If so,
     * {@link Watches#blobsSent} is called once the items have been sent.
     */
    default boolean isWaitingForBlobs(long subscription) {
        return false;
    }

    /** Whether more blobs may be requested from disk now. */
    default boolean canLoadBlobs() {
        return true;
    }

    /**
     * Delays all output until the blobs that a live subscription has just requested are loaded. Otherwise a later reply
     * could reach the client before the watch event that is waiting for those blobs.
     */
    default void holdOutputForBlobs() {}
}
