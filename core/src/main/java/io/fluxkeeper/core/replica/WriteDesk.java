package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.Verdict;
import io.fluxkeeper.core.admission.WriteAdmission;
import io.fluxkeeper.core.binary.BinaryWriter;
import io.fluxkeeper.core.memory.MemoryBudgets;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.Attachments.Attachment;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ForwardedRequest;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.Draft;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries a local client's write into the log and returns the reply. The write stays pending here until it is answered.
 * It is submitted to this peer's {@link LeaderDesk} or forwarded to the leader, and is resubmitted after a leader
 * change if that is safe.
 *
 * <p>A <em>sequenced</em> write has a cxid in a session, which makes it exactly-once.
 */
final class WriteDesk implements Desk {
    private static final byte[] NO_PASSWORD = {};

    private final ReplicaContext context;
    private final Attachments attachments;
    private final LeaderDesk leaderDesk;
    private final VersionDesk versions;
    private final WriteAdmission admission;
    private final Submissions submissions;
    private final BinaryWriter scratch = new BinaryWriter();

    private long lastNumber;
    /** The start tick of the outage in which clients were last disconnected, so that this happens once per outage. */
    private long sentAwayFor = -1;

    private boolean handedInAll = true;

    /** Whether some writes met back-pressure on resubmission and must be retried on the next tick. */
    private boolean refusedForNow;

    /** Whether the leader is transferring leadership or has stepped down. New writes then wait for the next leader. */
    private boolean leaderLeaves;

    WriteDesk(ReplicaContext context, Attachments attachments, LeaderDesk leaderDesk, VersionDesk versions) {
        this.context = context;
        this.attachments = attachments;
        this.leaderDesk = leaderDesk;
        this.versions = versions;
        this.admission = new WriteAdmission(
                new ReplicaAdmission(context, attachments),
                context.config.bounds().treeBytesMax(),
                MemoryBudgets.ofThisJvm());
        this.submissions = new Submissions(admission);
    }

    int size() {
        return submissions.size();
    }

    /** @param freshPassword the password to use if a new session is opened */
    void open(Caller caller, ClientRequest.OpenSession request, byte[] freshPassword) {
        SessionId session = request.session();
        byte[] password = request.password();
        if (session == null || password == null) {
            Verdict verdict = admission.openSession(caller.connection(), caller.identities());
            if (verdict instanceof Verdict.Rejection rejection) {
                reject(caller, null, 0, rejection);
                return;
            }
            byte[] key = SessionKeys.toOpen(freshPassword, caller.identities(), context.state.semanticsVersion());
            Transaction.Body body = new Transaction.OpenSession(request.timeoutMillis(), key);
            take(caller, null, 0, true, body, freshPassword, (Verdict.Cost) verdict);
        } else {
            byte[] keys = SessionKeys.toAttach(password, caller.identities(), versions.needed());
            Transaction.Body body = new Transaction.AttachSession(session, keys);
            take(caller, null, 0, true, body, password, Verdict.Cost.NONE);
        }
    }

    void close(Caller caller, WriteStamp stamp, Attachment attachment) {
        Transaction.Body body = new Transaction.CloseSession(stamp, attachment.generation);
        take(caller, stamp, attachment.generation, true, body, NO_PASSWORD, Verdict.Cost.NONE);
    }

    /**
     * @param attachment the attachment of the stamp's session; null for a write without a stamp
     * @param multi whether the reply lists a result for each operation
     */
    void write(
            Caller caller,
            @Nullable WriteStamp stamp,
            @Nullable Attachment attachment,
            boolean multi,
            List<Operation> operations) {
        long generation = attachment == null ? 0 : attachment.generation;
        if (rejectsPaths(caller, stamp, generation, operations)) {
            return;
        }
        WriteChecks checks = new WriteChecks(context.state, context.operators, caller.identities());
        WriteChecks.Refusal why = checks.whyNot(operations);
        if (why != null) {
            refuse(caller, stamp, generation, why);
            return;
        }
        context.accessTrial.checked(checks, caller.identities());
        Transaction.Body body = new Transaction.Write(
                        stamp, generation, multi, checks.resolved(operations), caller.identities())
                .knownTo(context.state.semanticsVersion()); // every peer supports the current version
        admit(caller, body);
    }

    /** Like {@link #write}, for a conditional write ({@code znode.when}). */
    void when(Caller caller, ClientRequest.When request, @Nullable Attachment attachment) {
        long generation = attachment == null ? 0 : attachment.generation;
        WriteStamp stamp = request.stamp();
        if (rejectsPaths(caller, stamp, generation, request.then())
                || rejectsPaths(caller, stamp, generation, request.otherwise())) {
            return;
        }
        WriteChecks checks = new WriteChecks(context.state, context.operators, caller.identities());
        WriteChecks.Refusal why = checks.whyNot(request);
        if (why != null) {
            refuse(caller, stamp, generation, why);
            return;
        }
        context.accessTrial.checked(checks, caller.identities());
        Transaction.Body body = new Transaction.When(
                stamp,
                generation,
                request.when(),
                checks.resolved(request.then()),
                checks.resolved(request.otherwise()),
                caller.identities());
        admit(caller, body);
    }

    private boolean rejectsPaths(
            Caller caller, @Nullable WriteStamp stamp, long generation, List<Operation> operations) {
        Verdict.Rejection rejection = admission.checkPaths(operations);
        if (rejection != null) {
            reject(caller, stamp, generation, rejection);
        }
        return rejection != null;
    }

    private void admit(Caller caller, Transaction.Body write) {
        WriteStamp stamp = write.stamp();
        Verdict verdict = admission.write(caller.connection(), caller.identities(), stamp, write.operations());
        if (verdict instanceof Verdict.Cost cost) {
            take(caller, stamp, write.generation(), stamp != null, write, NO_PASSWORD, cost);
        } else {
            reject(caller, stamp, write.generation(), (Verdict.Rejection) verdict);
        }
    }

    private void refuse(Caller caller, @Nullable WriteStamp stamp, long generation, WriteChecks.Refusal why) {
        reject(caller, stamp, generation, new Verdict.Rejection(why.code(), why.path(), why.message()));
    }

    /**
     * A permanently rejected sequenced write is still logged. It consumes its cxid, so that the session can continue.
     */
    private void reject(Caller caller, @Nullable WriteStamp stamp, long generation, Verdict.Rejection why) {
        if (stamp == null || why.isTemporary()) {
            String path = why.path().isEmpty() ? null : why.path();
            context.output.reply(
                    caller.handle(),
                    new Refused(context.state.applied(), why.code(), path, why.message(), null, null, null, null));
            return;
        }
        Verdict.Rejection noRoom = admission.checkReply(
                stamp, (long) why.path().length() + why.message().length());
        if (noRoom != null) {
            refuse(caller.handle(), noRoom.code(), noRoom.message());
            return;
        }
        Transaction.Body body = new Transaction.RefusedWrite(stamp, generation, why.code(), why.path(), why.message());
        take(caller, stamp, generation, true, body, NO_PASSWORD, Verdict.Cost.NONE);
    }

    /** Never resubmitted, because a retry could overwrite a later change to the same setting. */
    void change(Caller caller, ClientRequest.ChangeSettings request) {
        Transaction.Body body = new Transaction.ChangeSettings(new TreeMap<>(request.changes()));
        take(caller, null, 0, false, body, NO_PASSWORD, Verdict.Cost.NONE);
    }

    /** Logs the rejection of an invalid sequenced write, so that the write still consumes its cxid. */
    void refuseForGood(ReplicaInput.InvalidWrite invalid, Attachment attachment) {
        Caller caller = new Anonymous(invalid.connection(), invalid.handle());
        reject(
                caller,
                invalid.stamp(),
                attachment.generation,
                new Verdict.Rejection(invalid.code(), "", invalid.message()));
    }

    private record Anonymous(long connection, ReplyHandle handle) implements Caller {
        @Override
        public List<Identity> identities() {
            return List.of();
        }
    }

    private void take(
            Caller caller,
            @Nullable WriteStamp stamp,
            long generation,
            boolean repeatable,
            Transaction.Body body,
            byte[] password,
            Verdict.Cost cost) {
        long connection = caller.connection();
        ReplyHandle handle = caller.handle();
        SessionId session = stamp == null ? SessionId.NONE : stamp.session();
        long cxid = stamp == null ? 0 : stamp.cxid();
        if (submissions.size() >= context.config.bounds().pendingWritesMax()) {
            refuse(
                    handle,
                    ErrorCode.TOO_BUSY,
                    "too many writes are pending on this peer (" + submissions.size()
                            + "); nothing was applied, try again later");
            return;
        }
        long number = ++lastNumber;
        Transaction.Origin origin =
                new Transaction.Origin(context.config.ensemble().self(), context.config.incarnation(), number);
        Submission submission = new Submission(
                number,
                connection,
                handle,
                session,
                generation,
                cxid,
                repeatable,
                Draft.of(origin, body, scratch),
                password,
                context.tick);
        submission.cost = cost;
        submission.opener = password.length == 0 ? List.of() : caller.identities();
        submissions.add(submission);
        if (handedInAll || context.isFollowing()) {
            handIn(submission);
        } // otherwise it is submitted later, after the writes that are already waiting
    }

    /** Whether this peer is the leader and is ready for requests. */
    private boolean deskIsOpen() {
        return context.isLeading() && leaderDesk.isOpen(context.state);
    }

    /** Submits the request to the local or remote leader. Without a leader, the request stays pending. */
    private void handIn(Submission submission) {
        if (deskIsOpen()) {
            submission.handedIn();
            LeaderDesk.Refusal refusal = leaderDesk.submit(
                    submission.session,
                    submission.generation,
                    submission.cxid,
                    submission.draft,
                    context.nowMillis,
                    context.state,
                    context.effects);
            if (refusal != null) {
                refused(submission.number, refusal.code(), refusal.expected(), refusal.message());
            }
        } else if (context.isFollowing() && !leaderLeaves) {
            String tooOld = versions.whyNotForward(submission.draft);
            if (tooOld != null) {
                refused(submission.number, ErrorCode.UNIMPLEMENTED, 0, tooOld);
                return;
            }
            submission.handedIn();
            context.tellLeader(new ForwardedRequest(
                    context.status.epoch(),
                    submission.number,
                    submission.session,
                    submission.generation,
                    submission.cxid,
                    submission.draft.take()));
        } else {
            handedInAll = false;
        }
    }

    /**
     * Resubmits a request. A sequenced write gets a new request number: its earlier proposal may be rejected without
     * consuming the cxid while the new one succeeds. A request to open a session keeps its number, since either
     * proposal gives a usable session.
     */
    private void handInAgain(Submission submission) {
        if (submission.isNumbered()) {
            submissions.renumber(submission, ++lastNumber);
        }
        handIn(submission);
    }

    /** Resubmits the pending writes to the new leader, or over the new link. */
    @Override
    public void leaderFound() {
        handedInAll = true;
        for (Submission submission : submissions.all()) {
            ServerReply recorded =
                    submission.isNumbered() ? context.state.recordedReply(submission.session, submission.cxid) : null;
            if (recorded != null) {
                submissions.remove(submission.number);
                answer(submission, recorded);
            } else {
                handInAgain(submission);
            }
        }
    }

    /** Fails the submitted writes that cannot be retried safely, since their outcome is unknown. */
    @Override
    public void leaderLost() {
        leaderLeaves = false;
        handedInAll = submissions.size() == 0;
        refuseAll(
                s -> s.wasEverHandedIn() && !s.repeatable,
                ErrorCode.OUTCOME_UNKNOWN,
                "the leader was lost while this write was in flight; it may have been applied");
        submissions.all().forEach(Submission::leaderLost);
    }

    /** Submits the writes that waited for this new leader to apply its initial history. */
    @Override
    public void endOfDrain() {
        if (!deskIsOpen()) {
            return;
        }
        if (!handedInAll) {
            handedInAll = true;
            submissions.all().stream().filter(s -> !s.handedIn).forEach(this::handIn);
        }
    }

    /**
     * Resubmits writes that met back-pressure. Rejects writes that have waited too long for a leader, since another
     * peer may have one.
     */
    @Override
    public void tick() {
        if (refusedForNow && (context.isFollowing() || deskIsOpen())) {
            refusedForNow = false;
            submissions.all().stream().filter(s -> !s.handedIn).forEach(this::handInAgain);
        }
        if (handedInAll) {
            return;
        }
        long before = context.tick - context.leaderWaitTicks();
        refuseAll(
                s -> !s.wasEverHandedIn() && s.takenAtTick <= before,
                ErrorCode.NOT_SERVING,
                "this peer is not part of a quorum now; nothing was applied, try another peer");
        if (context.sendsClientsAway() && sentAwayFor != context.notServingSinceTick) {
            sentAwayFor = context.notServingSinceTick;
            sendAway();
        }
    }

    /**
     * Closes the connections with pending writes. A removed or stalled peer never learns the outcome of those writes,
     * so their clients must ask another peer.
     */
    private void sendAway() {
        String reason = context.hasLeft() ? "this peer is no longer a member of the ensemble" : StallEvictor.REASON;
        submissions.all().stream()
                .map(submission -> submission.connection)
                .distinct()
                .toList()
                .forEach(connection -> context.output.closeConnection(connection, reason));
    }

    /** Rejects the writes that were never submitted, so that their clients retry at another peer. */
    void shutDown() {
        refuseAll(s -> !s.wasEverHandedIn(), ErrorCode.SHUTTING_DOWN, FrontDesk.SHUTTING_DOWN);
    }

    /**
     * Drops the connection's unsequenced writes, whose replies nobody could receive. Sequenced writes continue, since
     * the client may retry them. They are always answered, because the host charges their memory until then.
     */
    @Override
    public void connectionClosed(long connection) {
        submissions.removeUnnumbered(connection);
        admission.connectionClosed(connection);
        if (!handedInAll) {
            refuseAll(
                    s -> !s.wasEverHandedIn() && s.connection == connection,
                    ErrorCode.NOT_SERVING,
                    "the connection was closed before the write was submitted");
        }
    }

    @Override
    public void stateReplaced() {
        admission.stateReplaced();
    }

    /** Handles the leader's rejection of a write that originated here. */
    void refused(long number, ErrorCode code, long expected, String message) {
        Submission submission = submissions.get(number);
        if (submission == null) {
            return;
        }
        if (code == ErrorCode.NOT_SERVING) {
            submission.givenBack(); // never proposed, so it is safe to resubmit even without a cxid
            leaderLeaves = true;
            return;
        }
        boolean forNow = code == ErrorCode.TOO_BUSY || code == ErrorCode.DISK_FULL;
        if (forNow && submission.wasHandedInAgain()) {
            noRoomAgain(submission, code);
        } else {
            submissions.remove(number);
            context.output.reply(
                    submission.handle,
                    new Refused(
                            context.state.applied(),
                            code,
                            null,
                            message,
                            null,
                            code == ErrorCode.GAP ? expected : null,
                            null,
                            null));
        }
    }

    /**
     * Handles back-pressure on a resubmitted write. An earlier copy may have been proposed, so the client must not be
     * told that nothing was applied. The write is retried on every tick for a while, which gives such a copy time to be
     * applied.
     */
    private void noRoomAgain(Submission submission, ErrorCode code) {
        if (submission.withoutRoomSinceTick < 0) {
            submission.withoutRoomSinceTick = context.tick;
        }
        if (context.tick - submission.withoutRoomSinceTick
                < context.config.bounds().readWaitTicks()) {
            submission.handedIn = false;
            refusedForNow = true;
        } else {
            submissions.remove(submission.number);
            refuse(
                    submission.handle,
                    code,
                    "the leader has no capacity now, and an earlier attempt may have been applied; retry, and for a write"
                            + " use the same cxid");
        }
    }

    /** Answers the local requests that wait for this applied transaction. */
    void executed(Applied applied) {
        Transaction transaction = applied.transaction();
        if (transaction == null) {
            return; // an undecodable entry has no origin to answer
        }
        if (applied.ended() != null) {
            admission.sessionEnded(applied.ended());
        }
        Transaction.Origin origin = transaction.origin();
        boolean ours = origin.peer().equals(context.config.ensemble().self())
                && origin.incarnation() == context.config.incarnation();
        String denied = applied.denied();
        if (ours && denied != null) {
            context.accessTrial.denied(denied, transaction.body().identities());
        }
        Submission submission = ours ? submissions.remove(origin.number()) : null;
        if (submission != null) {
            answer(submission, applied.reply());
        }
        WriteStamp stamp = transaction.body().stamp();
        if (stamp != null) {
            answerCopies(stamp, applied);
        }
    }

    /**
     * Answers duplicates of a write, which arise when a session moves between peers or a write is retried. Once the
     * write has consumed its cxid or closed its session, all copies get the same reply. If it was rejected without
     * consuming the cxid, each copy waits for its own log entry.
     */
    private void answerCopies(WriteStamp stamp, Applied applied) {
        List<Submission> copies = submissions.of(stamp.session(), stamp.cxid());
        if (copies.isEmpty()) {
            return; // the common case; avoids decoding the recorded reply
        }
        ServerReply recorded = context.state.recordedReply(stamp.session(), stamp.cxid());
        if (recorded == null && applied.ended() == null) {
            return;
        }
        for (Submission copy : copies) {
            submissions.remove(copy.number);
            context.output.reply(copy.handle, recorded != null ? recorded : applied.reply());
        }
    }

    private void answer(Submission submission, ServerReply reply) {
        if (reply instanceof ServerReply.SessionOpened opened) {
            attach(submission, opened);
            context.output.reply(
                    submission.handle,
                    new ServerReply.SessionOpened(
                            opened.zxid(),
                            opened.session(),
                            submission.password,
                            opened.timeoutMillis(),
                            opened.lastCxid(),
                            opened.windowMax()));
        } else {
            context.output.reply(submission.handle, reply);
        }
    }

    private void attach(Submission submission, ServerReply.SessionOpened opened) {
        admission.sessionAttached(opened.session(), submission.connection, submission.opener);
        Long before = attachments.attach(
                opened.session(), submission.connection, opened.zxid().value());
        if (before != null) {
            context.output.closeConnection(
                    before, "session " + opened.session() + " was attached on another connection");
        }
    }

    private void refuseAll(Predicate<Submission> which, ErrorCode code, String message) {
        submissions.removeIf(which).forEach(submission -> refuse(submission.handle, code, message));
    }

    private void refuse(ReplyHandle handle, ErrorCode code, String message) {
        context.output.reply(handle, Refused.of(context.state.applied(), code, message));
    }
}
