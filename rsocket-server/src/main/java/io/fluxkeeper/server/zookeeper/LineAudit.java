package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.LineRequest;
import io.fluxkeeper.server.audit.AuditTrail;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells the audit log what became of the requests of one connection. Those that it concerns are answered in the order in which
 * they were asked. Used on the connection's event loop.
 */
final class LineAudit {
    private static final ServerReply UNKNOWN =
            ServerReply.Refused.of(Zxid.ZERO, ErrorCode.OUTCOME_UNKNOWN, "the connection ended before the answer");

    private final ZooKeeperConnection connection;
    private final AuditTrail trail;
    private final ArrayDeque<UnansweredRequest> unanswered = new ArrayDeque<>();

    LineAudit(ZooKeeperConnection connection, AuditTrail trail) {
        this.connection = connection;
        this.trail = trail;
    }

    void asked(UnansweredRequest asked) {
        if (concerns(asked)) {
            unanswered.add(asked);
            trail.reserve(lineBytes(asked));
        }
    }

    void answered(UnansweredRequest asked, ServerReply reply) {
        if (concerns(asked)) {
            if (unanswered.poll() != null) { // else the end of the connection has released it
                trail.release(lineBytes(asked));
            }
            tell(asked, reply);
        }
    }

    /** The replica answers nothing more, and may have carried out what it has. */
    void closed() {
        for (UnansweredRequest asked : unanswered) {
            trail.release(lineBytes(asked));
            tell(asked, UNKNOWN);
        }
        unanswered.clear();
    }

    /** A frame could not be decoded, which ends the connection. */
    void malformed() {
        trail.done("zookeeper.other", "", ErrorCode.MALFORMED.name());
    }

    private static long lineBytes(UnansweredRequest asked) {
        return AuditTrail.lineBytes(asked.path())
                + asked.paths().stream().mapToLong(AuditTrail::lineBytes).sum();
    }

    private static boolean concerns(UnansweredRequest asked) {
        return asked.request() instanceof LineRequest.Connect
                || switch (asked.operation()) {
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

    private void tell(UnansweredRequest asked, ServerReply reply) {
        ServerReply.SessionOpened attached = connection.session();
        SessionId session = attached == null ? null : attached.session();
        if (asked.request() instanceof LineRequest.Connect connect) {
            connected(connect, reply);
        } else if (asked.operation() == OpCode.MULTI) {
            multi(asked, session, reply);
        } else if (asked.request() instanceof LineRequest.Write write) {
            trail.written(write.operations(), session, reply);
        } else if (asked.operation() != OpCode.SASL || isOver(reply)) {
            trail.done(name(asked.operation()), asked.path(), session, reply);
        }
    }

    private void connected(LineRequest.Connect connect, ServerReply reply) {
        SessionId session = reply instanceof ServerReply.SessionOpened opened ? opened.session() : connect.session();
        trail.done(connect.session() == null ? Routes.SESSION_OPEN.name() : AuditTrail.ATTACH, "", session, reply);
    }

    /** One that was refused when it was read has only the paths of its operations. */
    private void multi(UnansweredRequest asked, @Nullable SessionId session, ServerReply reply) {
        if (asked.failedOperation() < 0 && asked.request() instanceof LineRequest.Write write) {
            if (!asked.paths().isEmpty()) { // else it changes nothing
                trail.written(write.operations(), session, reply);
            }
            return;
        }
        List<String> names = asked.operations().stream().map(LineAudit::name).toList();
        trail.refused(names, asked.paths(), asked.failedOperation(), session, reply);
    }

    /** Proofs by SASL take several rounds. */
    private boolean isOver(ServerReply reply) {
        return reply instanceof ServerReply.Refused
                || connection.who().stream().anyMatch(who -> who.scheme().equals("sasl"));
    }

    private static String name(int operation) {
        Routes.Route<?, ?> route = OpRoutes.of(operation);
        return route == null ? AuditTrail.CHECK : route.name(); // the only one in a multi that has none
    }
}
