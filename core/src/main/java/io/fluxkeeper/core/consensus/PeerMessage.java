package io.fluxkeeper.core.consensus;

/** An immutable message from one peer to another. */
public interface PeerMessage {
    /** The channel of the link that carries this message. */
    Lane lane();

    /** The two channels of a link. Messages are ordered within a lane, but not across lanes. */
    enum Lane {
        /** Synchronization, proposals, acknowledgements and commits. */
        LOG,
        /** Pings, session heartbeats, forwarded requests and votes. */
        LIVE
    }
}
