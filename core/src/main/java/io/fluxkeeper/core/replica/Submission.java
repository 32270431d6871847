package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.Verdict;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.state.Draft;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request from a local client that must go through the log. It is kept until it is answered. */
final class Submission {
    /** Identifies the proposal at this origin. A sequenced write gets a new number each time it is resubmitted. */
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
    final boolean repeatable;

    final Draft draft;

    /** The password to return when a session is opened or attached; empty for a write. */
    final byte[] password;

    final long takenAtTick;

    /** What the request holds of the admission budgets until it is answered. */
    Verdict.Cost cost = Verdict.Cost.NONE;

    /** The client's identities, if the request opens or attaches a session. */
    List<Identity> opener = List.of();

    /** An older pending request with the same session and cxid; null for none. */
    @Nullable Submission older;

    /** Whether the request has been submitted to the current leader. */
    boolean handedIn;

    /** The number of submissions that a leader may have proposed. */
    private int timesHandedIn;

    /** The tick since which the leader has rejected resubmissions for lack of capacity; -1 if it has not. */
    long withoutRoomSinceTick = -1;

    Submission(
            long number,
            long connection,
            ReplyHandle handle,
            SessionId session,
            long generation,
            long cxid,
            boolean repeatable,
            Draft draft,
            byte[] password,
            long takenAtTick) {
        this.number = number;
        this.connection = connection;
        this.handle = handle;
        this.session = session;
        this.generation = generation;
        this.cxid = cxid;
        this.repeatable = repeatable;
        this.draft = draft;
        this.password = password;
        this.takenAtTick = takenAtTick;
    }

    /** Assigns a new number before a resubmission, so that the result of an earlier proposal is not matched to it. */
    void renumber(long next) {
        number = next;
        draft.renumber(next);
    }

    void handedIn() {
        handedIn = true;
        timesHandedIn++;
    }

    /** Undoes {@link #handedIn()}: the leader has confirmed that it will never propose this submission. */
    void givenBack() {
        handedIn = false;
        timesHandedIn--;
    }

    /** Whether the request was submitted to any leader, and so may have been proposed. */
    boolean wasEverHandedIn() {
        return timesHandedIn > 0;
    }

    /** Whether the request may have been proposed before its latest submission. */
    boolean wasHandedInAgain() {
        return timesHandedIn > 1;
    }

    /** Resets the request for submission to the next leader. */
    void leaderLost() {
        handedIn = false;
        withoutRoomSinceTick = -1;
    }

    boolean isNumbered() {
        return cxid != 0;
    }
}
