package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.OperatorPolicy.Action;
import io.fluxkeeper.core.replica.context.Refusals;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplicaInput.Requested;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.replica.maintenance.MembershipProcessor;
import io.fluxkeeper.core.replica.read.ReadProcessor;
import io.fluxkeeper.core.replica.request.RequestKinds;
import io.fluxkeeper.core.replica.sequencer.FeatureVersionGate;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.replica.session.Attachments.Attachment;
import io.fluxkeeper.core.replica.session.SessionProcessor;
import io.fluxkeeper.core.replica.write.ReplyResendThrottle;
import io.fluxkeeper.core.replica.write.RequestedWrite;
import io.fluxkeeper.core.replica.write.WriteProcessor;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The entry point for client requests: runs the common checks and dispatches each request to its processor. */
final class RequestDispatcher implements ClientRequest.Handler<Requested> {

    private final ReplicaContext context;
    private final Attachments attachments;
    private final WriteProcessor writes;
    private final ReadProcessor reads;
    private final SessionProcessor sessions;
    private final Supplier<ServerReply> status;
    private final FeatureVersionGate versions;
    private final MembershipProcessor members;
    private final PeerAdminProcessor peer;
    private final ReplyResendThrottle repeats;

    RequestDispatcher(
            ReplicaContext context,
            Attachments attachments,
            WriteProcessor writes,
            ReadProcessor reads,
            SessionProcessor sessions,
            Supplier<ServerReply> status,
            FeatureVersionGate versions,
            MembershipProcessor members,
            PeerAdminProcessor peer) {
        this.context = context;
        this.attachments = attachments;
        this.writes = writes;
        this.reads = reads;
        this.sessions = sessions;
        this.status = status;
        this.versions = versions;
        this.members = members;
        this.peer = peer;
        this.repeats = new ReplyResendThrottle(context);
    }

    void dispatch(Requested requested) {
        Refused readOnly = context.readOnly.check(requested.connection(), requested.request(), RequestKinds::isLocal);
        if (readOnly == null) {
            requested.request().handledBy(this, requested);
        } else {
            context.output.reply(requested.handle(), readOnly);
        }
    }

    @Override
    public void onRead(Requested from, ClientRequest.ReadRequest request) {
        SessionId session = request.stamp().session();
        if (isOpen(from) && (session == null || attachedOrReject(from.connection(), from.handle(), session) != null)) {
            reads.read(from, request);
        }
    }

    @Override
    public void onTreeWrite(Requested from, ClientRequest.TreeWrite request) {
        write(from, request.stamp(), RequestedWrite.of(request.operations(), request.listsResults()));
    }

    @Override
    public void onWhen(Requested from, ClientRequest.When request) {
        write(from, request.stamp(), RequestedWrite.of(request));
    }

    private void write(Requested from, @Nullable WriteStamp stamp, RequestedWrite write) {
        if (stamp == null) {
            if (isOpen(from)) {
                writes.write(from, null, null, write);
            }
            return;
        }
        Attachment attachment = attachedOrReject(from.connection(), from.handle(), stamp.session());
        if (attachment != null && !answerEarly(from.connection(), from.handle(), stamp)) {
            writes.write(from, stamp, attachment, write);
        }
    }

    @Override
    public void onCloseSession(Requested from, ClientRequest.CloseSession request) {
        WriteStamp stamp = request.stamp();
        Attachment attachment = attachedOrReject(from.connection(), from.handle(), stamp.session());
        if (attachment != null && !answerEarly(from.connection(), from.handle(), stamp)) {
            writes.close(from, stamp, attachment);
        }
    }

    @Override
    public void onOpenSession(Requested from, ClientRequest.OpenSession request) {
        if (isOpen(from)) {
            writes.open(from, request, from.freshPassword());
        }
    }

    @Override
    public void onHeartbeat(Requested from, ClientRequest.Heartbeat request) {
        if (isOpen(from) && attachedOrReject(from.connection(), from.handle(), request.session()) != null) {
            sessions.heartbeat(from.handle(), request.session());
        }
    }

    @Override
    public void onUnpin(Requested from, ClientRequest.Unpin request) {
        if (isOpen(from)) {
            reads.unpin(from.connection(), from.handle(), request.pin());
        }
    }

    @Override
    public void onEnsembleStatus(Requested from, ClientRequest.EnsembleStatus request) {
        if (isOpen(from)) {
            context.output.reply(from.handle(), status.get());
        }
    }

    @Override
    public void onListMembers(Requested from, ClientRequest.ListMembers request) {
        if (!isOpen(from)) {
            return;
        }
        if (context.status.serving()) {
            context.output.reply(from.handle(), members.toReply());
        } else { // this peer's view of the membership may be stale
            reject(from.handle(), ErrorCode.NOT_SERVING, ReadProcessor.NOT_SERVING);
        }
    }

    @Override
    public void onListSettings(Requested from, ClientRequest.ListSettings request) {
        if (isOpen(from)) {
            context.output.reply(from.handle(), versions.toReply());
        }
    }

    @Override
    public void onChangeSettings(Requested from, ClientRequest.ChangeSettings request) {
        if (isOpen(from) && authorize(from)) {
            writes.change(from, request);
        }
    }

    @Override
    public void onPeerRequest(Requested from, ClientRequest.PeerRequest request) {
        if (isOpen(from) && authorize(from)) {
            peer.handle(from, request);
        }
    }

    /** Returns whether the client may send the request. If it may not, also rejects the request. */
    private boolean authorize(Requested from) {
        Action action = RequestKinds.actionOf(context.operators, from.request());
        OperatorPolicy.Denial denial = action == null ? null : context.operators.check(action, from.identities());
        if (denial != null) {
            reject(from.handle(), denial.code(), denial.message());
        }
        return denial == null;
    }

    /**
     * Replies to an authentication request with the client's identities. The transport layer has already verified the
     * credential.
     */
    @Override
    public void onAuthenticate(Requested from, ClientRequest.Authenticate request) {
        replyWithIdentities(from);
    }

    @Override
    public void onWhoAmI(Requested from, ClientRequest.WhoAmI request) {
        replyWithIdentities(from);
    }

    private void replyWithIdentities(Requested from) {
        List<Identity> shown =
                from.identities().stream().map(Identity::withoutSecret).toList();
        context.output.reply(from.handle(), new ServerReply.WhoIs(context.state.applied(), shown));
    }

    @Override
    public void onStream(Requested from, ClientRequest.StreamRequest request) {
        if (isOpen(from)) {
            reject(
                    from.handle(),
                    ErrorCode.BAD_ARGUMENTS,
                    "a watch must be requested as a stream, not as a single request");
        }
    }

    /** Rejects a write that failed validation in the transport layer. The write still consumes its cxid. */
    void invalidWrite(ReplicaInput.InvalidWrite invalid) {
        Attachment attachment = attachedOrReject(
                invalid.connection(), invalid.handle(), invalid.stamp().session());
        if (attachment != null && !answerEarly(invalid.connection(), invalid.handle(), invalid.stamp())) {
            writes.rejectInvalid(invalid, attachment);
        }
    }

    /** Whether this peer accepts requests. During shutdown, rejects the request and returns false. */
    private boolean isOpen(Requested from) {
        if (context.shuttingDown) {
            reject(from.handle(), ErrorCode.SHUTTING_DOWN, Refusals.SHUTTING_DOWN);
        }
        return !context.shuttingDown;
    }

    /**
     * Answers a write immediately if the write does not need to go through the log. Returns whether an answer was sent.
     * A retry of an applied write gets its recorded reply, and any other write is rejected if this peer is shutting
     * down. The retry check comes first, because the shutdown error would wrongly tell the client that an applied write
     * was not applied.
     */
    private boolean answerEarly(long connection, ReplyHandle handle, WriteStamp stamp) {
        boolean throttled = repeats.isThrottled(connection);
        ServerReply recorded = throttled ? null : context.state.recordedReply(stamp.session(), stamp.cxid());
        if (recorded != null && repeats.admit(connection, recorded)) {
            context.output.reply(handle, recorded);
            return true;
        }
        if (recorded != null || throttled) {
            reject(
                    handle,
                    ErrorCode.TOO_BUSY,
                    "too many retries of writes with large replies. This write may already have been applied,"
                            + " so send it again later with the same cxid");
            return true;
        }
        if (context.shuttingDown) {
            reject(handle, ErrorCode.SHUTTING_DOWN, Refusals.SHUTTING_DOWN);
        }
        return context.shuttingDown;
    }

    /**
     * Returns the session's attachment and marks the session as active. If the session is not attached on this
     * connection, rejects the request and returns null.
     */
    private @Nullable Attachment attachedOrReject(long connection, ReplyHandle handle, SessionId session) {
        Attachment attachment = attachments.findOn(session, connection);
        if (attachment != null) {
            sessions.touch(attachment);
            return attachment;
        }
        context.output.reply(handle, Refusals.notAttached(context, session));
        return null;
    }

    private void reject(ReplyHandle handle, ErrorCode code, String message) {
        context.output.reply(handle, Refused.of(context.state.applied(), code, message));
    }
}
