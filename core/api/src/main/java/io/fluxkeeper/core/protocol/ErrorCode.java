package io.fluxkeeper.core.protocol;

/**
 * The reason a request was rejected, and what the caller can do next. The number is the code of the RSocket ERROR
 * frame, from RSocket's application range (0x301 and up). A number never changes its meaning.
 */
public enum ErrorCode {
    /** The znode, or the parent of a znode to be created, does not exist. */
    NO_NODE(0x301, Next.NOT_APPLIED),
    NODE_EXISTS(0x302, Next.NOT_APPLIED),
    /** The znode's version does not match the expected version. */
    BAD_VERSION(0x303, Next.NOT_APPLIED),
    /** A znode with children cannot be deleted. */
    NOT_EMPTY(0x304, Next.NOT_APPLIED),
    NO_CHILDREN_FOR_EPHEMERALS(0x305, Next.NOT_APPLIED),
    /** The session has reached its limit of ephemeral znodes. */
    TOO_MANY_EPHEMERALS(0x306, Next.NOT_APPLIED),
    /** The client lacks the required permission. */
    NO_AUTH(0x307, Next.NOT_APPLIED),
    /** The ACL in the request is not valid. */
    INVALID_ACL(0x308, Next.NOT_APPLIED),
    /**
     * An operation of a multi was skipped because an earlier one failed. Used only for ZooKeeper clients, which expect
     * a result for each operation; the native API reports the index of the failed operation instead.
     */
    RUNTIME_INCONSISTENCY(0x309, Next.NOT_APPLIED),
    /** A path, number or combination of arguments is invalid. The message says which, and what is allowed. */
    BAD_ARGUMENTS(0x30a, Next.BAD_REQUEST),
    /** The request is recognized but not supported by this version. */
    UNIMPLEMENTED(0x30b, Next.BAD_REQUEST),
    UNKNOWN_ROUTE(0x30c, Next.BAD_REQUEST),
    /** The metadata or data could not be parsed for the route. */
    MALFORMED(0x30d, Next.BAD_REQUEST),
    /** The request is larger than the payload limit. */
    TOO_LARGE(0x30e, Next.BAD_REQUEST),
    /** The reply would exceed the payload limit. Request smaller pages by using {@code limit} and {@code after}. */
    REPLY_TOO_LARGE(0x30f, Next.BAD_REQUEST),
    /** The request names a session that is not attached to this connection. */
    UNKNOWN_SESSION(0x310, Next.BAD_REQUEST),
    /** The session has ended, or its password was wrong. */
    SESSION_EXPIRED(0x320, Next.SESSION_OVER),
    /** The session was reattached after this client attached it, most likely on another connection. */
    SESSION_MOVED(0x321, Next.SESSION_OVER),
    /** An earlier write of the session has not arrived. The error's {@code expected} field has the missing cxid. */
    GAP(0x322, Next.RETRY_LATER),
    /** The session has too many writes whose replies it has not acknowledged. */
    WINDOW_FULL(0x323, Next.RETRY_LATER),
    /**
     * A queue is full, so the peer did not accept this request. If an earlier attempt of the same request may have been
     * accepted, the error message says so.
     */
    TOO_BUSY(0x324, Next.RETRY_LATER),
    /** This peer is shutting down. Use another peer. */
    SHUTTING_DOWN(0x325, Next.RETRY_ELSEWHERE),
    /** This peer is not currently part of a quorum. */
    NOT_SERVING(0x326, Next.RETRY_ELSEWHERE),
    /** The read timed out while it waited for this peer to catch up to the required zxid or write. */
    READ_TIMEOUT(0x327, Next.RETRY_ELSEWHERE),
    /**
     * The client has seen a newer state than this peer has, and must try another peer. Reserved: this version does not
     * send the code, and instead makes the client wait until the peer has caught up.
     */
    PEER_BEHIND(0x328, Next.RETRY_ELSEWHERE),
    /** Free disk space is below the configured minimum. Writes are rejected until space is freed. */
    DISK_FULL(0x329, Next.RETRY_LATER),
    /** The write may or may not have been applied. */
    OUTCOME_UNKNOWN(0x330, Next.OUTCOME_UNKNOWN),
    /** A limit on subscriptions or requests was reached. The message names the limit. */
    LIMIT_REACHED(0x341, Next.RETRY_LATER),
    /**
     * The stream ended because the subscriber did not consume its pending items in time. The error's {@code resume}
     * field has the position to resume from.
     */
    SUBSCRIBER_STALLED(0x342, Next.RETRY_LATER),
    /**
     * The peer has released the point-in-time view (pin) of a paged listing. To continue, request the page after the
     * last name received, either without a pin or with a new pin.
     */
    PIN_ENDED(0x343, Next.NOT_APPLIED),
    /** The data changed while it was being read in parts. Restart from the first part. */
    VALUE_CHANGED(0x344, Next.NOT_APPLIED),
    /**
     * The tree has reached its size limit, which is a share of the leader's heap. Writes that would grow the tree are
     * rejected until it shrinks.
     */
    TREE_FULL(0x345, Next.NOT_APPLIED),
    /**
     * The client has seen transactions that are not in this ensemble's history, because the ensemble was recreated or
     * restored from a backup. The client must start again from the current state.
     */
    OTHER_HISTORY(0x346, Next.NOT_APPLIED),
    /** The write would exceed a quota on znodes or bytes. The message names the path that has the quota. For a full queue, {@code expected} is its capacity. */
    QUOTA_EXCEEDED(0x347, Next.NOT_APPLIED),
    /** The connection is read-only: it accepts only local reads and watches. */
    READ_ONLY(0x348, Next.NOT_APPLIED),

    /** The undo log does not hold everything that a read of the past or a revert needs. The message says what it holds. */
    PAST_INCOMPLETE(0x349, Next.NOT_APPLIED),
    /** An internal server error occurred; nothing was applied. */
    SYSTEM_ERROR(0x350, Next.NOT_APPLIED);

    /** What the caller can do next. */
    public enum Next {
        /** Not applied because of the tree's state. A retry fails the same way until the tree changes. */
        NOT_APPLIED,
        /** The request itself is invalid. */
        BAD_REQUEST,
        /**
         * Retry later on the same peer. This attempt was not applied, but an earlier attempt with the same cxid may
         * have been applied.
         */
        RETRY_LATER,
        /** Not applied. Retry on another peer. */
        RETRY_ELSEWHERE,
        /** Open a new session, or reattach this one. */
        SESSION_OVER,
        /** The write may have been applied. */
        OUTCOME_UNKNOWN
    }

    private final int wireCode;
    private final Next next;

    ErrorCode(int wireCode, Next next) {
        this.wireCode = wireCode;
        this.next = next;
    }

    public int wireCode() {
        return wireCode;
    }

    public Next next() {
        return next;
    }

    /** Whether the error is transient, so that retrying eventually succeeds without any intervention. */
    public boolean passes() {
        return switch (next) {
            case RETRY_LATER -> this != LIMIT_REACHED && this != SUBSCRIBER_STALLED;
            case RETRY_ELSEWHERE -> true;
            case NOT_APPLIED, BAD_REQUEST, SESSION_OVER, OUTCOME_UNKNOWN -> false;
        };
    }
}
