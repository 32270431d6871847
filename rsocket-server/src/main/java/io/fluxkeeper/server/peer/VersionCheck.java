package io.fluxkeeper.server.peer;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SemanticsVersion;
import org.jspecify.annotations.Nullable;

/**
 * Checks that another peer's versions are compatible with this peer's. The replica thread raises the required semantics
 * version, and event loops run the check.
 */
final class VersionCheck {
    private final PeerId self;
    private final PeerVersions ours = PeerVersions.local();

    /** The semantics version that another peer must support. Written by the replica thread. */
    private volatile int needed = SemanticsVersion.OLDEST_SERVED;

    VersionCheck(PeerId self) {
        this.self = self;
    }

    void require(int semanticsVersion) {
        needed = Math.max(semanticsVersion, SemanticsVersion.OLDEST_SERVED);
    }

    PeerVersions ours() {
        return ours;
    }

    /** Returns why a peer with these versions must be rejected, or null if it is compatible. */
    @Nullable String rejectionReason(int peer, PeerVersions theirs) {
        if (theirs.protocolMin() > ours.protocolMax() || theirs.protocolMax() < ours.protocolMin()) {
            return "peer " + peer + " speaks versions " + theirs.protocolMin() + " to " + theirs.protocolMax()
                    + " of the peer protocol, but peer " + self + " speaks versions " + ours.protocolMin() + " to "
                    + ours.protocolMax();
        }
        return theirs.semanticsMax() < needed
                ? "peer " + peer + " supports only semantics version " + theirs.semanticsMax()
                        + ", but this ensemble needs " + needed + ": upgrade peer " + peer
                : null;
    }
}
