package io.fluxkeeper.server.client;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.WriteStamp;
import io.fluxkeeper.core.replica.request.RequestKinds;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.audit.ConnectionAudit;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the outcomes of one connection's requests to the audit log. Confined to the connection's event loop. */
final class RequestAudit extends ConnectionAudit<PendingRequest> {
    private final Outcomes outcomes = new Outcomes();

    /** The number of requests rejected because of the audit backlog since the last {@code audit.throttle} line. */
    private long throttled;

    RequestAudit(AuditTrail trail) {
        super(trail);
    }

    /**
     * Returns an error if the audit backlog is too large for a request on this route, or else null. Such rejections are
     * counted instead of being logged one by one.
     */
    ServerReply.@Nullable Refused throttle(RouteTable.RouteEntry route) {
        if (!isAudited(route.route())) {
            return null;
        }
        if (trail.hasCapacity()) {
            reportThrottled();
            return null;
        }
        throttled++;
        return RequestRejectedException.reply(
                ErrorCode.TOO_BUSY, "the audit log of this peer has a backlog; try again later");
    }

    private void reportThrottled() {
        if (throttled > 0) {
            trail.inTrace(null);
            trail.done("audit.throttle", throttled + " requests", ErrorCode.TOO_BUSY.name());
            throttled = 0;
        }
    }

    @Override
    protected long lineBytes(PendingRequest pending) {
        long bytes = AuditTrail.lineBytes("");
        for (Operation operation : operationsOf(pending.request)) {
            bytes += AuditTrail.lineBytes(operation.target());
        }
        return bytes;
    }

    private static List<Operation> operationsOf(@Nullable ClientRequest request) {
        if (request instanceof ClientRequest.When when) {
            return Stream.concat(when.then().stream(), when.otherwise().stream())
                    .toList();
        }
        return request instanceof ClientRequest.TreeWrite write ? write.operations() : List.of();
    }

    @Override
    protected void recordOutcome(PendingRequest pending, ServerReply answer) {
        trail.inTrace(pending.traceParent);
        ClientRequest request = pending.request;
        if (request != null) {
            request.handledBy(outcomes, answer);
        } else {
            SessionId session = Objects.requireNonNull(pending.stamp()).session();
            trail.done(pending.route.route().name(), "", session, answer);
        }
    }

    /** Audits a request that could not be decoded. */
    void malformed(RouteTable.RouteEntry route, ServerReply.Refused why) {
        if (isAudited(route.route())) {
            trail.inTrace(null);
            trail.done(route.route().name(), "", null, why);
        }
    }

    @Override
    public void closed() {
        reportThrottled();
        super.closed();
    }

    /**
     * Returns true for a write with a cxid, which the replica answers even after the connection has closed. The replica
     * drops the connection's other requests.
     */
    @Override
    protected boolean isAnsweredAfterClose(PendingRequest pending) {
        return pending.isNumbered();
    }

    @Override
    protected boolean isAudited(PendingRequest pending) {
        return isAudited(pending.route.route());
    }

    static boolean isAudited(Routes.Route<?, ?> route) {
        return RequestKinds.of(route).audited();
    }

    private static @Nullable SessionId sessionOf(@Nullable WriteStamp stamp) {
        return stamp == null ? null : stamp.session();
    }

    /** Writes the audit lines for each type of request. Read-only requests are not audited. */
    private final class Outcomes implements ClientRequest.Handler<ServerReply> {
        @Override
        public void onOpenSession(ServerReply answer, ClientRequest.OpenSession open) {
            trail.sessionRequested(open.session(), answer);
        }

        @Override
        public void onCloseSession(ServerReply answer, ClientRequest.CloseSession close) {
            trail.done(Routes.SESSION_CLOSE.name(), "", close.stamp().session(), answer);
        }

        @Override
        public void onTreeWrite(ServerReply answer, ClientRequest.TreeWrite write) {
            trail.written(write.operations(), sessionOf(write.stamp()), answer);
        }

        /**
         * Audits the operations of the branch that ran. A rejection does not say which branch was chosen, so a rejected
         * conditional write is audited as a whole.
         */
        @Override
        public void onWhen(ServerReply answer, ClientRequest.When when) {
            SessionId session = sessionOf(when.stamp());
            if (answer instanceof ServerReply.Chosen chosen) {
                trail.written(chosen.held() ? when.then() : when.otherwise(), session, answer);
                return;
            }
            String path = answer instanceof ServerReply.Refused refused ? refused.path() : null;
            trail.done(Routes.ZNODE_WHEN.name(), path == null ? "" : path, session, answer);
            if (answer instanceof ServerReply.Refused refused && refused.code() == ErrorCode.OUTCOME_UNKNOWN) {
                trail.written(operationsOf(when), session, answer); // either branch may have run, so log both
            }
        }

        @Override
        public void onAuthenticate(ServerReply answer, ClientRequest.Authenticate authenticate) {
            trail.done(Routes.AUTHENTICATE.name(), authenticate.scheme(), null, answer);
        }

        @Override
        public void onChangeSettings(ServerReply answer, ClientRequest.ChangeSettings change) {
            trail.done(Routes.SETTINGS_CHANGE.name(), change.changes().toString(), null, answer);
        }

        @Override
        public void onPeerRequest(ServerReply answer, ClientRequest.PeerRequest request) {
            if (request instanceof ClientRequest.HandOver handOver) {
                String to = handOver.to() == null ? "" : handOver.to().toString();
                trail.done(Routes.ENSEMBLE_HAND_OVER.name(), to, null, answer);
            } else if (request instanceof ClientRequest.Relay relay
                    && relay.relayed() instanceof ClientRequest.HandOver handOver) {
                String failure = answer instanceof ServerReply.Relayed relayed ? relayed.failure() : null;
                onPeerRequest(
                        failure == null
                                ? answer
                                : ServerReply.Refused.of(answer.zxid(), ErrorCode.OUTCOME_UNKNOWN, failure),
                        handOver);
            }
        }

        @Override
        public void onHeartbeat(ServerReply answer, ClientRequest.Heartbeat request) {}

        @Override
        public void onRead(ServerReply answer, ClientRequest.ReadRequest request) {}

        @Override
        public void onUnpin(ServerReply answer, ClientRequest.Unpin request) {}

        @Override
        public void onStream(ServerReply answer, ClientRequest.StreamRequest request) {}

        @Override
        public void onWhoAmI(ServerReply answer, ClientRequest.WhoAmI request) {}

        @Override
        public void onEnsembleStatus(ServerReply answer, ClientRequest.EnsembleStatus request) {}

        @Override
        public void onListMembers(ServerReply answer, ClientRequest.ListMembers request) {}

        @Override
        public void onListSettings(ServerReply answer, ClientRequest.ListSettings request) {}
    }
}
