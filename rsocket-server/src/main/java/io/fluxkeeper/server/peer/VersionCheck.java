package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Checks that another peer's versions are compatible with this peer. The replica raises the required version, and event
 * loops check it.
 */
final class VersionCheck {
    private final PeerId self;
    private final PeerVersions ours = PeerVersions.ours();

    /** The semantics version that this peer's log requires. Written by the replica thread. */
    private volatile int needed;

    VersionCheck(PeerId self) {
        this.self = self;
    }

    void need(int semanticsVersion) {
        needed = semanticsVersion;
    }

    PeerVersions ours() {
        return ours;
    }

    /** Returns why a peer with these versions must be rejected, or null if it is compatible. */
    @Nullable String refusal(int peer, PeerVersions theirs) {
        if (theirs.speaksMin() > ours.speaksMax() || theirs.speaksMax() < ours.speaksMin()) {
            return "peer " + peer + " speaks versions " + theirs.speaksMin() + " to " + theirs.speaksMax()
                    + " of the peer protocol, peer " + self + " versions " + ours.speaksMin() + " to "
                    + ours.speaksMax();
        }
        return theirs.knows() < needed
                ? "peer " + peer + " knows semantics version " + theirs.knows()
                        + ", and the data of this ensemble need " + needed + ": start a newer version of peer " + peer
                : null;
    }
}
