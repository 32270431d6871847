package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WatchItem;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/** Where watches put what they have to say. */
public interface WatchOutput {
    void emit(long connection, long subscription, List<WatchItem> items);

    void closeConnection(long connection, String reason);

    void end(long subscription, ServerReply.Refused why);

    /** A client gets an item of that znode only because access control lists are not enforced. */
    default void wouldHide(ZnodePath path, List<Identity> who) {}

    /** Asks how far the service is; {@link Watches#committed} is told. */
    void askHowFar();

    /** Asks for rows of the change log that the store has, from that key on; {@link Watches#changesRead} takes them. */
    void readChanges(String fromKey, int bytesMax);

    /** Whether items emitted for it wait for values from the disk; then {@link Watches#valuesSent} is told. */
    default boolean holdsBack(long subscription) {
        return false;
    }

    /** Whether further values may be asked from the disk now. */
    default boolean hasRoomForValues() {
        return true;
    }

    /** A live subscription is about to get the values that were just asked for: no reply may show the change before. */
    default void holdAllForValues() {}
}
