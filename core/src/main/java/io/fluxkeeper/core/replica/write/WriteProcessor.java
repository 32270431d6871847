package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.SemanticsVersion;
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
import io.fluxkeeper.core.replica.context.Refusals;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.Caller;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaMessage.ForwardedRequest;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.sequencer.LeaderSequencer;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.replica.session.Attachments.Attachment;
import io.fluxkeeper.core.replica.session.SessionKeys;
import io.fluxkeeper.core.replica.session.StallEvictor;
import io.fluxkeeper.core.session.SettingDefinition;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries a local client's write into the log and returns the reply. The write stays pending here until it is answered.
 * It is submitted to this peer's {@link LeaderSequencer} or forwarded to the leader, and is resubmitted after a leader
 * change if that is safe.
 *
 * <p>A <em>sequenced</em> write has a cxid in a session, which makes it exactly-once.
 */
public final class WriteProcessor implements ReplicaProcessor {
    private static final byte[] NO_PASSWORD = {};
    private static final String NO_QUORUM =
            "this peer is not part of a quorum now; nothing was applied, try another peer";

    private final ReplicaContext context;
    private final Attachments attachments;
    private final LeaderSequencer sequencer;

    private final AddressCheck addresses;
    private final WriteAdmission admission;
    private final PendingWrites pendingWrites;
    private final BinaryWriter scratch = new BinaryWriter();

    private long lastNumber;
    /**
     * The start tick of the last outage in which this peer closed the connections with pending writes. Ensures that the
     * connections are closed only once per outage.
     */
    private long disconnectedForOutage = -1;

    private boolean allSubmitted = true;

    /** Whether some writes met back-pressure on resubmission and must be retried on the next tick. */
    private boolean retryDue;

    /** Whether the leader is transferring leadership or has stepped down. New writes then wait for the next leader. */
    private boolean leaderSteppingDown;

    public WriteProcessor(
            ReplicaContext context, Attachments attachments, LeaderSequencer sequencer, AddressCheck addresses) {

        this.context = context;
        this.attachments = attachments;
        this.sequencer = sequencer;
        this.addresses = addresses;
        this.admission = new WriteAdmission(
                new ReplicaAdmission(context, attachments),
                context.config.bounds().treeBytesMax(),
                MemoryBudgets.ofThisJvm());
        this.pendingWrites = new PendingWrites(admission);
    }

    public int size() {
        return pendingWrites.size();
    }

    /**
     * Opens a new session or attaches an existing one.
     *
     * @param freshPassword the password to use if a new session is opened
     */
    public void open(Caller caller, ClientRequest.OpenSession request, byte[] freshPassword) {
        SessionId session = request.session();
        byte[] password = request.password();
        if (session == null || password == null) {
            Verdict verdict = admission.openSession(caller.connection(), caller.identities());
            if (verdict instanceof Verdict.Rejection rejection) {
                reject(caller, null, 0, rejection);
                return;
            }
            byte[] key = SessionKeys.keyForOpen(freshPassword, caller.identities());
            Transaction.Body body = new Transaction.OpenSession(request.timeoutMillis(), key);
            enqueue(caller, null, 0, true, body, freshPassword, (Verdict.Cost) verdict);
        } else {
            byte[] keys = SessionKeys.keysForAttach(password, caller.identities());
            attach(caller, session, password, keys);
        }
    }

    public void attachAtZooKeeperPort(Caller caller, SessionId session, byte[] password) {
        byte[] keys = SessionKeys.keysAtZooKeeperPort(session, password, caller.identities());
        attach(caller, session, password, keys);
    }

    /** Submits the attachment of a session, which succeeds if one of the keys is the session's. */
    private void attach(Caller caller, SessionId session, byte[] password, byte[] keys) {
        enqueue(caller, null, 0, true, new Transaction.AttachSession(session, keys), password, Verdict.Cost.NONE);
    }

    public void close(Caller caller, WriteStamp stamp, Attachment attachment) {
        Transaction.Body body = new Transaction.CloseSession(stamp, attachment.generation);
        enqueue(caller, stamp, attachment.generation, true, body, NO_PASSWORD, Verdict.Cost.NONE);
    }

    /**
     * Validates a write to the tree and submits it.
     *
     * @param attachment the attachment of the write's session to this peer; null for a write without a session
     */
    public void write(
            Caller caller, @Nullable WriteStamp stamp, @Nullable Attachment attachment, RequestedWrite write) {
        long generation = attachment == null ? 0 : attachment.generation;
        if (rejectsPaths(caller, stamp, generation, write.then())
                || rejectsPaths(caller, stamp, generation, write.otherwise())) {
            return;
        }
        List<Identity> identities = caller.identities();
        WriteChecks checks =
                new WriteChecks(context.state, context.operators, addresses, identities, caller.isZooKeeperClient());
        boolean parentDecides =
                caller.isZooKeeperClient() && !context.config.access().strict();
        WriteChecks.WriteRejection why = NegativeVersions.check(write, context.state, caller);
        why = why == null ? checks.check(write) : why;
        if (why == null && !parentDecides) {
            why = ProtectedChildren.check(
                    write, context.state, stamp == null ? SessionId.NONE : stamp.session(), identities);
        }
        if (why != null) {
            refuse(caller, stamp, generation, why);
            return;
        }
        List<Operation> then = checks.resolved(write.then());
        Transaction.Body body = write.isConditional()
                ? new Transaction.When(
                        stamp, generation, write.when(), then, checks.resolved(write.otherwise()), identities)
                : new Transaction.Write(
                        stamp,
                        generation,
                        write.listsResults(),
                        then,
                        identities,
                        parentDecides && context.state.protectsChildren());
        admit(caller, body);
    }

    /** Submits a claim for a consumer of this peer. */
    public void claim(Caller consumer, Transaction.Claim claim) {
        admit(consumer, claim);
    }

    private boolean rejectsPaths(
            Caller caller, @Nullable WriteStamp stamp, long generation, List<Operation> operations) {
        if (context.loadingSnapshot) {
            refuse(caller.handle(), ErrorCode.NOT_SERVING, StallEvictor.LOADING);
            return true;
        }
        if (!context.state.isServable()) { // the checks of a write would use rules that are about to change
            refuse(caller.handle(), ErrorCode.NOT_SERVING, NO_QUORUM);
            return true;
        }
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
            enqueue(caller, stamp, write.generation(), stamp != null, write, NO_PASSWORD, cost);
        } else {
            reject(caller, stamp, write.generation(), (Verdict.Rejection) verdict);
        }
    }

    private void refuse(Caller caller, @Nullable WriteStamp stamp, long generation, WriteChecks.WriteRejection why) {
        reject(caller, stamp, generation, new Verdict.Rejection(why.code(), why.path(), why.message()));
    }

    /**
     * Rejects a write. If the write is sequenced and the rejection is permanent, the rejection goes through the log and
     * consumes the write's cxid. An unused cxid would leave a gap that blocks the session's later writes.
     */
    private void reject(Caller caller, @Nullable WriteStamp stamp, long generation, Verdict.Rejection why) {
        if (stamp == null || why.isTemporary()) {
            String path = why.path().isEmpty() ? null : why.path();
            context.output.reply(
                    caller.handle(),
                    new Refused(context.state.applied(), why.code(), path, why.message(), null, null, null, null));
            return;
        }
        Transaction.Body body = new Transaction.RefusedWrite(stamp, generation, why.code(), why.path(), why.message());
        enqueue(caller, stamp, generation, true, body, NO_PASSWORD, Verdict.Cost.NONE);
    }

    /** Submits a change of settings. The change is never retried, because a retry could overwrite a later change. */
    public void change(Caller caller, ClientRequest.ChangeSettings request) {
        // An older release may have left enforcement off, without anybody having asked for that.
        boolean raises =
                request.changes().getOrDefault(SemanticsVersion.SETTING, 0L) > context.state.semanticsVersion();
        if (raises && !context.state.enforcesAcls() && !request.changes().containsKey(SettingDefinition.ENFORCE_ACLS)) {
            refuse(
                    caller.handle(),
                    ErrorCode.BAD_ARGUMENTS,
                    "this ensemble does not enforce ACLs. As an operator, add enforceAcls=1 to this change,"
                            + " or enforceAcls=0 to go on ignoring them");
            return;
        }
        Transaction.Body body = new Transaction.ChangeSettings(new TreeMap<>(request.changes()));
        enqueue(caller, null, 0, false, body, NO_PASSWORD, Verdict.Cost.NONE);
    }

    /** Logs the rejection of an invalid sequenced write, so that the write still consumes its cxid. */
    public void rejectInvalid(ReplicaInput.InvalidWrite invalid, Attachment attachment) {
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

    private void enqueue(
            Caller caller,
            @Nullable WriteStamp stamp,
            long generation,
            boolean retryable,
            Transaction.Body body,
            byte[] password,
            Verdict.Cost cost) {
        long connection = caller.connection();
        ReplyHandle handle = caller.handle();
        SessionId session = stamp == null ? SessionId.NONE : stamp.session();
        long cxid = stamp == null ? 0 : stamp.cxid();
        if (pendingWrites.size() >= context.config.bounds().pendingWritesMax()) {
            refuse(
                    handle,
                    ErrorCode.TOO_BUSY,
                    "too many writes are pending on this peer (" + pendingWrites.size()
                            + "); nothing was applied, try again later (replica.pendingWritesMax)");
            return;
        }
        long number = ++lastNumber;
        Transaction.Origin origin =
                new Transaction.Origin(context.config.ensemble().self(), context.config.incarnation(), number);
        PendingWrite pending = new PendingWrite(
                number,
                connection,
                handle,
                session,
                generation,
                cxid,
                retryable,
                EncodedTransaction.of(origin, body, scratch),
                password,
                context.tick);
        pending.cost = cost;
        pending.opener = password.length == 0 ? List.of() : caller.identities();
        pendingWrites.add(pending);
        if (allSubmitted || context.isFollowing()) {
            submit(pending);
        } // otherwise it is submitted later, after the writes that are already waiting
    }

    /** Whether this peer is the leader and is ready for requests. */
    private boolean isReadyLeader() {
        return context.isLeading() && sequencer.isOpen(context.state);
    }

    /** Submits the request to the local or remote leader. Without a leader, the request stays pending. */
    private void submit(PendingWrite pending) {
        if (isReadyLeader()) {
            pending.submitted();
            LeaderSequencer.ProposalRejection refusal = sequencer.submit(
                    pending.session,
                    pending.generation,
                    pending.cxid,
                    pending.transaction,
                    context.nowMillis,
                    context.state,
                    context.effects);
            if (refusal != null) {
                onRejected(pending.number, refusal.code(), refusal.expected(), refusal.message());
            }
        } else if (context.isFollowing() && !leaderSteppingDown) {
            pending.submitted();
            context.sendToLeader(new ForwardedRequest(
                    context.status.epoch(),
                    pending.number,
                    pending.session,
                    pending.generation,
                    pending.cxid,
                    pending.transaction.take()));
        } else {
            allSubmitted = false;
        }
    }

    /**
     * Resubmits a request. A sequenced write gets a new request number. The earlier attempt may still be rejected even
     * though the new attempt succeeds. With a new number, that stale rejection does not reach the client. A request to
     * open a session keeps its number, since the result of either attempt is a usable session.
     */
    private void resubmit(PendingWrite pending) {
        if (pending.isSequenced()) {
            pendingWrites.renumber(pending, ++lastNumber);
        }
        submit(pending);
    }

    /** Resubmits the pending writes after a leader change or a reconnection to the leader. */
    @Override
    public void leaderFound() {
        allSubmitted = true;
        for (PendingWrite pending : pendingWrites.all()) {
            ServerReply recorded =
                    pending.isSequenced() ? context.state.recordedReply(pending.session, pending.cxid) : null;
            if (recorded != null) {
                pendingWrites.remove(pending.number);
                answer(pending, recorded);
            } else {
                resubmit(pending);
            }
        }
    }

    /** Fails the submitted writes that cannot be retried safely, since their outcome is unknown. */
    @Override
    public void leaderLost() {
        leaderSteppingDown = false;
        allSubmitted = pendingWrites.size() == 0;
        rejectAll(
                s -> s.wasEverSubmitted() && !s.retryable,
                ErrorCode.OUTCOME_UNKNOWN,
                "the leader was lost while this write was in flight; it may have been applied");
        pendingWrites.all().forEach(PendingWrite::leaderLost);
    }

    /** On a new leader: submits the writes that had to wait until the log entries from earlier epochs were applied. */
    @Override
    public void endOfBatch() {
        if (!isReadyLeader()) {
            return;
        }
        if (!allSubmitted) {
            allSubmitted = true;
            pendingWrites.all().stream().filter(s -> !s.submitted).forEach(this::submit);
        }
    }

    /**
     * Resubmits writes that met back-pressure. Rejects writes that have waited too long for a leader, since another
     * peer may be connected to a leader.
     */
    @Override
    public void tick() {
        if (retryDue && (context.isFollowing() || isReadyLeader())) {
            retryDue = false;
            pendingWrites.all().stream().filter(s -> !s.submitted).forEach(this::resubmit);
        }
        if (allSubmitted) {
            return;
        }
        long before = context.tick - context.leaderWaitTicks();
        rejectAll(s -> !s.wasEverSubmitted() && s.receivedAtTick <= before, ErrorCode.NOT_SERVING, NO_QUORUM);
        if (context.shouldRedirectClients() && disconnectedForOutage != context.notServingSinceTick) {
            disconnectedForOutage = context.notServingSinceTick;
            disconnectWriters();
        }
    }

    /**
     * Closes the connections with pending writes. If this peer has stalled or was removed from the ensemble, it cannot
     * learn the outcome of those writes, so the clients must ask another peer.
     */
    private void disconnectWriters() {
        String reason = context.hasLeft() ? StallEvictor.REMOVED : StallEvictor.REASON;
        pendingWrites.all().stream()
                .map(pending -> pending.connection)
                .distinct()
                .toList()
                .forEach(connection -> context.output.closeConnection(connection, reason));
    }

    /** Rejects the writes that were never submitted, so that their clients retry at another peer. */
    public void shutDown() {
        rejectAll(s -> !s.wasEverSubmitted(), ErrorCode.SHUTTING_DOWN, Refusals.SHUTTING_DOWN);
    }

    /**
     * Drops the connection's unsequenced writes, because nobody could receive their replies. Sequenced writes that were
     * already submitted stay pending, since the client may retry them on another connection. The other sequenced writes
     * are rejected rather than dropped, because the server releases a sequenced write's memory only when the write gets
     * a reply.
     */
    @Override
    public void connectionClosed(long connection) {
        pendingWrites.removeUnsequenced(connection);
        admission.connectionClosed(connection);
        if (!allSubmitted) {
            rejectAll(
                    s -> !s.wasEverSubmitted() && s.connection == connection,
                    ErrorCode.NOT_SERVING,
                    "the connection was closed before the write was submitted");
        }
    }

    @Override
    public void stateReplaced() {
        admission.stateReplaced();
    }

    /** Handles the leader's rejection of a write that originated here. */
    public void onRejected(long number, ErrorCode code, long expected, String message) {
        PendingWrite pending = pendingWrites.get(number);
        if (pending == null) {
            return;
        }
        if (code == ErrorCode.NOT_SERVING) {
            pending.undoSubmission(); // never proposed, so it is safe to resubmit even without a cxid
            leaderSteppingDown = true;
            return;
        }
        boolean temporary = code == ErrorCode.TOO_BUSY || code == ErrorCode.DISK_FULL;
        if (temporary && pending.wasResubmitted()) {
            retryAfterBackPressure(pending, code);
        } else {
            pendingWrites.remove(number);
            context.output.reply(
                    pending.handle,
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
     * Handles back-pressure on a resubmitted write. An earlier attempt may have been proposed, so the client must not
     * be told that nothing was applied. The write is retried on every tick for a while, which gives the earlier attempt
     * time to be applied.
     */
    private void retryAfterBackPressure(PendingWrite pending, ErrorCode code) {
        if (pending.backPressureSinceTick < 0) {
            pending.backPressureSinceTick = context.tick;
        }
        if (context.tick - pending.backPressureSinceTick
                < context.config.bounds().readWaitTicks()) {
            pending.submitted = false;
            retryDue = true;
        } else {
            pendingWrites.remove(pending.number);
            refuse(
                    pending.handle,
                    code,
                    "the leader is overloaded or low on disk space, and an earlier attempt may have been applied;"
                            + " retry the request (for a write, use the same cxid)");
        }
    }

    /** Answers the local requests that wait for this applied transaction. */
    public void executed(Applied applied) {
        Transaction transaction = applied.transaction();
        if (transaction == null) {
            return; // the entry is a no-op or undecodable, so no request is waiting for it
        }
        if (applied.ended() != null) {
            admission.sessionEnded(applied.ended());
        }
        Transaction.Origin origin = transaction.origin();
        boolean ours = origin.peer().equals(context.config.ensemble().self())
                && origin.incarnation() == context.config.incarnation();
        String denied = applied.denied();
        if (ours && denied != null) {
            context.aclDryRun.reportDenied(denied, transaction.body().identities());
        }
        PendingWrite pending = ours ? pendingWrites.remove(origin.number()) : null;
        if (pending != null) {
            answer(pending, applied.reply());
        }
        WriteStamp stamp = transaction.body().stamp();
        if (stamp != null) {
            answerCopies(stamp, applied);
        }
    }

    /**
     * Answers the other pending requests that have the same session and cxid as the applied write. Such duplicates
     * arise when a session moves between peers or a write is retried. If the applied write consumed its cxid or closed
     * its session, all duplicates get the same reply. If the write was rejected without consuming the cxid, each
     * duplicate waits for its own log entry.
     */
    private void answerCopies(WriteStamp stamp, Applied applied) {
        List<PendingWrite> copies = pendingWrites.of(stamp.session(), stamp.cxid());
        if (copies.isEmpty()) {
            return; // the common case; avoids decoding the recorded reply
        }
        ServerReply recorded = context.state.recordedReply(stamp.session(), stamp.cxid());
        if (recorded == null && applied.ended() == null) {
            return;
        }
        for (PendingWrite copy : copies) {
            pendingWrites.remove(copy.number);
            context.output.reply(copy.handle, recorded != null ? recorded : applied.reply());
        }
    }

    private void answer(PendingWrite pending, ServerReply reply) {
        if (reply instanceof ServerReply.SessionOpened opened) {
            attach(pending, opened);
            context.output.reply(
                    pending.handle,
                    new ServerReply.SessionOpened(
                            opened.zxid(),
                            opened.session(),
                            pending.password,
                            opened.timeoutMillis(),
                            opened.lastCxid(),
                            opened.windowMax()));
        } else {
            context.output.reply(pending.handle, reply);
        }
    }

    private void attach(PendingWrite pending, ServerReply.SessionOpened opened) {
        admission.sessionAttached(opened.session(), pending.connection, pending.opener);
        Long before = attachments.attach(
                opened.session(), pending.connection, opened.zxid().value());
        if (before != null) {
            context.output.closeConnection(
                    before, "session " + opened.session() + " was attached on another connection");
        }
    }

    private void rejectAll(Predicate<PendingWrite> which, ErrorCode code, String message) {
        pendingWrites.removeIf(which).forEach(pending -> refuse(pending.handle, code, message));
    }

    private void refuse(ReplyHandle handle, ErrorCode code, String message) {
        context.output.reply(handle, Refused.of(context.state.applied(), code, message));
    }
}
