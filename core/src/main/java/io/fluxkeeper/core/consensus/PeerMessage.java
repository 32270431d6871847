package io.fluxkeeper.core.consensus;

/** An immutable message from one peer to another. */
public interface PeerMessage {
    /** Which of the two channels between peers carries this message. */
    Lane lane();

    /**
     * The two channels (lanes) of a connection between two peers. Messages are ordered within a lane, but not across
     * lanes.
     */
    enum Lane {
        /** Synchronization, proposals, acknowledgements and commits. */
        LOG,
        /** Pings, session heartbeats, forwarded requests and votes. */
        LIVE
    }
}
