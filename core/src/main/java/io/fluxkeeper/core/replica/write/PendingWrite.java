package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.Verdict;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request from a local client that must go through the log. It is kept until it is answered. */
final class PendingWrite {
    /** The request number on this peer. A sequenced write gets a new number each time it is resubmitted. */
    long number;

    final long connection;
    final ReplyHandle handle;

    /** The session of a sequenced write; {@code SessionId.NONE} for any other request. */
    final SessionId session;

    /** The session's generation when the request arrived; 0 without a session. */
    final long generation;

    /** The write's sequence number in its session; 0 without a session. */
    final long cxid;

    /**
     * Whether the request may be resubmitted to a new leader. True for a sequenced write, whose cxid makes it
     * exactly-once, and for opening or attaching a session, where a duplicate is harmless.
     */
    final boolean retryable;

    final EncodedTransaction transaction;

    /** The password to return when a session is opened or attached; empty for a write. */
    final byte[] password;

    final long receivedAtTick;

    /** The amounts charged to the admission budgets until the request is answered. */
    Verdict.Cost cost = Verdict.Cost.NONE;

    /** The client's identities, if the request opens or attaches a session. */
    List<Identity> opener = List.of();

    /** An older pending request with the same session and cxid; null for none. */
    @Nullable PendingWrite older;

    /** Whether the request has been submitted to the current leader. */
    boolean submitted;

    /**
     * The number of times the request was submitted. A submission stops counting if the leader confirms that it will
     * never be proposed.
     */
    private int timesSubmitted;

    /**
     * The tick at which the current leader first rejected a resubmission with {@code TOO_BUSY} or {@code DISK_FULL}; -1
     * if that has not happened.
     */
    long backPressureSinceTick = -1;

    PendingWrite(
            long number,
            long connection,
            ReplyHandle handle,
            SessionId session,
            long generation,
            long cxid,
            boolean retryable,
            EncodedTransaction transaction,
            byte[] password,
            long receivedAtTick) {
        this.number = number;
        this.connection = connection;
        this.handle = handle;
        this.session = session;
        this.generation = generation;
        this.cxid = cxid;
        this.retryable = retryable;
        this.transaction = transaction;
        this.password = password;
        this.receivedAtTick = receivedAtTick;
    }

    /**
     * Assigns a new request number before a resubmission. Results are matched to requests by number, so the result of
     * an earlier attempt can then no longer be mistaken for the result of the new attempt.
     */
    void renumber(long next) {
        number = next;
        transaction.renumber(next);
    }

    void submitted() {
        submitted = true;
        timesSubmitted++;
    }

    /** Undoes {@link #submitted()}: the leader has confirmed that it will never propose this submission. */
    void undoSubmission() {
        submitted = false;
        timesSubmitted--;
    }

    /** Whether the request was submitted to any leader, and so may have been proposed. */
    boolean wasEverSubmitted() {
        return timesSubmitted > 0;
    }

    /** Whether the request was submitted more than once, so that an earlier attempt may already be in the log. */
    boolean wasResubmitted() {
        return timesSubmitted > 1;
    }

    /** Resets the request for submission to the next leader. */
    void leaderLost() {
        submitted = false;
        backPressureSinceTick = -1;
    }

    boolean isSequenced() {
        return cxid != 0;
    }
}
