package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.Zxid;

/** This peer's state differs from that of a quorum. */
public final class StateDivergedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StateDivergedException(Zxid zxid) {
        super("this peer's state at " + zxid
                + " differs from that of a quorum; restart this peer to fetch a snapshot from the"
                + " others. Please report this");
    }
}
