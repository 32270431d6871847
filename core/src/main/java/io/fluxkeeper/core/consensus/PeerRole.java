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

    /**
     * The role's explanation of why this peer is not serving. If the explanation is empty, the status shows the reason
     * for the last role change instead.
     */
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

    /**
     * Called when another peer has reported its membership status. The report may have changed this peer's own
     * membership status, for example by completing the bootstrap.
     */
    default void onMembershipStatus(PeerId peer) {}

    default void linkDown(PeerId peer) {}
}
