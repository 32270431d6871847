package io.fluxkeeper.core.replica.contract;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.PeerMessage;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.state.EncodedTransaction;
import java.util.List;

/**
 * A message between a follower and its leader that is not part of the consensus protocol. Each message is sent on
 * {@link PeerMessage.Lane#LIVE} and carries its epoch; a message from another epoch is dropped.
 */
public sealed interface ReplicaMessage extends PeerMessage {
    /** Calls the handler method for this kind of message. */
    void handledBy(PeerId from, long link, Handler handler);

    /** A visitor with one method per kind of message, so that an unhandled kind causes a compile error. */
    interface Handler {
        void onForwardedRequest(PeerId from, long link, ForwardedRequest message);

        void onRequestRefused(PeerId from, long link, RequestRefused message);

        void onTouches(PeerId from, long link, Touches message);

        void onTouchesCounted(PeerId from, long link, TouchesCounted message);

        void onReadIndexRequest(PeerId from, long link, ReadIndexRequest message);

        void onReadIndexResponse(PeerId from, long link, ReadIndexResponse message);

        void onDigestReport(PeerId from, long link, DigestReport message);

        void onDigestMismatch(PeerId from, long link, DigestMismatch message);

        void onUndoBudget(PeerId from, long link, UndoBudget message);
    }

    /** The epoch of the leader that sends or receives this message. */
    long epoch();

    @Override
    default Lane lane() {
        return Lane.LIVE;
    }

    /**
     * Follower to leader: a client request to propose, like ZooKeeper's {@code Request}.
     *
     * @param number the number that the follower gave the request
     * @param session the session of a sequenced write; {@link SessionId#NONE} for any other request
     * @param generation the session's generation at the follower; 0 without a session
     * @param cxid the write's sequence number in its session; 0 without a session
     * @param payload the bytes of an {@link EncodedTransaction}; the leader takes ownership of the array
     */
    record ForwardedRequest(long epoch, long number, SessionId session, long generation, long cxid, byte[] payload)
            implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onForwardedRequest(from, link, this);
        }
    }

    /**
     * Leader to follower: the request was not proposed, and will not be unless it is resubmitted.
     *
     * @param code NOT_SERVING if the leader is transferring leadership or has stepped down
     * @param expected the next expected cxid for a GAP; otherwise 0
     */
    record RequestRefused(long epoch, long number, ErrorCode code, long expected, String message)
            implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onRequestRefused(from, link, this);
        }
    }

    /** Follower to leader: these sessions were active. ZooKeeper sends the same list in its pings. */
    record Touches(long epoch, long sequence, List<SessionId> sessions) implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onTouches(from, link, this);
        }

        public Touches {
            sessions = List.copyOf(sessions);
        }
    }

    /**
     * Leader to follower: acknowledges a {@link Touches}. The leader may already have proposed the expiry of a reported
     * session. The follower therefore applies the log up to {@code upTo} before it answers the heartbeats, so that each
     * answer says correctly whether the session is still alive.
     *
     * @param upTo the end of the leader's log when the leader renewed the sessions
     */
    record TouchesCounted(long epoch, long sequence, Zxid upTo) implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onTouchesCounted(from, link, this);
        }
    }

    /** Follower to leader: requests a read index for a linearizable read. */
    record ReadIndexRequest(long epoch, long token) implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onReadIndexRequest(from, link, this);
        }
    }

    /** Leader to follower: the read index, confirmed by a quorum after the request arrived. */
    record ReadIndexResponse(long epoch, long token, Zxid zxid) implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onReadIndexResponse(from, link, this);
        }
    }

    /** Follower to leader: the follower's state digest after applying that zxid. */
    record DigestReport(long epoch, Zxid zxid, long digest) implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onDigestReport(from, link, this);
        }
    }

    /** Leader to follower: the quorum's digest at that zxid, which differs from the follower's. */
    record DigestMismatch(long epoch, Zxid zxid, long digest) implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onDigestMismatch(from, link, this);
        }
    }

    /**
     * Follower to leader: the follower's disk can afford an undo log of at most this weight.
     *
     * @param ceiling the weight at which the log should stop growing, even if a quorum affords more
     */
    record UndoBudget(long epoch, long bytesMax, long ceiling) implements ReplicaMessage {
        @Override
        public void handledBy(PeerId from, long link, Handler handler) {
            handler.onUndoBudget(from, link, this);
        }
    }
}
