package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.server.audit.AuditTrail;
import io.fluxkeeper.server.audit.ConnectionAudit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the outcomes of one ZooKeeper connection's requests to the audit log. Used only on the connection's event
 * loop.
 */
final class ZooKeeperAudit extends ConnectionAudit<PendingZooKeeperRequest> {
    private final ZooKeeperConnection connection;

    ZooKeeperAudit(ZooKeeperConnection connection, AuditTrail trail) {
        super(trail);
        this.connection = connection;
    }

    /** Writes an audit entry for a frame that could not be decoded. Such a frame causes the connection to close. */
    void malformed() {
        trail.done("zookeeper.other", "", ErrorCode.MALFORMED.name());
    }

    @Override
    protected boolean isAnsweredAfterClose(PendingZooKeeperRequest request) {
        return false;
    }

    @Override
    protected long lineBytes(PendingZooKeeperRequest request) {
        return AuditTrail.lineBytes(request.path())
                + request.paths().stream().mapToLong(AuditTrail::lineBytes).sum();
    }

    @Override
    protected boolean isAudited(PendingZooKeeperRequest request) {
        return request.request() instanceof FifoRequest.Connect
                || switch (request.operation()) {
                    case OpCode.CREATE,
                            OpCode.CREATE_2,
                            OpCode.CREATE_CONTAINER,
                            OpCode.CREATE_TTL,
                            OpCode.DELETE,
                            OpCode.SET_DATA,
                            OpCode.SET_ACL,
                            OpCode.MULTI,
                            OpCode.CLOSE,
                            OpCode.AUTH,
                            OpCode.SASL -> true;
                    default -> false;
                };
    }

    @Override
    protected void recordOutcome(PendingZooKeeperRequest request, ServerReply reply) {
        ServerReply.SessionOpened attached = connection.session();
        SessionId session = attached == null ? null : attached.session();
        if (request.request() instanceof FifoRequest.Connect connect) {
            trail.sessionRequested(connect.session(), reply);
        } else if (request.operation() == OpCode.MULTI) {
            multi(request, session, reply);
        } else if (request.request() instanceof FifoRequest.Write write) {
            trail.written(write.operations(), session, reply);
        } else if (request.operation() != OpCode.SASL || isSaslFinished(reply)) {
            trail.done(name(request.operation()), request.path(), session, reply);
        }
    }

    /**
     * Audits a multi. If the multi was rejected during decoding, only the names and paths of its operations are
     * available for the log.
     */
    private void multi(PendingZooKeeperRequest request, @Nullable SessionId session, ServerReply reply) {
        if (request.failedOperation() < 0 && request.request() instanceof FifoRequest.Write write) {
            if (!request.paths().isEmpty()) { // an empty multi changes nothing
                trail.written(write.operations(), session, reply);
            }
            return;
        }
        List<String> names =
                request.operations().stream().map(ZooKeeperAudit::name).toList();
        trail.refused(names, request.paths(), request.failedOperation(), session, reply);
    }

    /** Whether the SASL exchange, which takes several rounds, has finished. */
    private boolean isSaslFinished(ServerReply reply) {
        return reply instanceof ServerReply.Refused
                || connection.identityList().stream()
                        .anyMatch(who -> who.scheme().equals("sasl"));
    }

    private static String name(int operation) {
        Routes.Route<?, ?> route = OpRoutes.of(operation);
        return route == null ? AuditTrail.CHECK : route.name(); // check is the only multi operation without a route
    }
}
