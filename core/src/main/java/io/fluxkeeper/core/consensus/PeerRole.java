package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import org.jspecify.annotations.Nullable;

/** A peer's current role in either algorithm: electing a leader, following or leading. */
public interface PeerRole {
    Role role();

    /** The current leader; null if none is known. */
    @Nullable PeerId leader();

    /** Whether this peer is part of an established quorum. */
    boolean isServing();

    /** Why this peer is not serving, if the role has a better reason than the last role change; otherwise empty. */
    default String whyNotServing() {
        return "";
    }

    /** Called when the peer enters this role. */
    void enter();

    /** Called when the peer leaves this role, to release its resources. */
    default void leave() {}

    void tick();

    /** Called when more of the log has become durable. */
    default void persisted() {}

    /** Called at the end of an input batch. */
    default void endOfBatch() {}

    /** Called when a peer has reported its membership status, which may also have changed this peer's. */
    default void onMembershipStatus(PeerId peer) {}

    default void linkDown(PeerId peer) {}
}
