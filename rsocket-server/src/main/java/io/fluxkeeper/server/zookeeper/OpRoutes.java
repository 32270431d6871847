package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.server.front.RequestTimers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Maps ZooKeeper operations to the equivalent routes of the native API, so that logs and metrics use the same names.
 */
final class OpRoutes {
    /** For each opcode, the index of its route in {@link Routes#ALL}, or {@link RequestTimers#ZOOKEEPER_ONLY}. */
    private static final int[] INDEXES = IntStream.rangeClosed(0, OpCode.WHO_AM_I)
            .map(operation -> indexOf(of(operation)))
            .toArray();

    private static final int OPEN = indexOf(Routes.SESSION_OPEN);
    private static final int CLOSE = indexOf(Routes.SESSION_CLOSE);

    private OpRoutes() {}

    /** Returns the index of the {@link RequestTimers} timer that records this request's latency. */
    static int index(PendingZooKeeperRequest request) {
        int operation = request.operation();
        if (request.request() instanceof FifoRequest.Connect) {
            return OPEN;
        } else if (operation == OpCode.CLOSE) {
            return CLOSE;
        }
        return operation >= 0 && operation < INDEXES.length ? INDEXES[operation] : RequestTimers.ZOOKEEPER_ONLY;
    }

    private static int indexOf(Routes.@Nullable Route<?, ?> route) {
        return route == null ? RequestTimers.ZOOKEEPER_ONLY : Routes.ALL.indexOf(route);
    }

    /** Returns the native API route that is equivalent to the opcode, or null if there is none. */
    static Routes.@Nullable Route<?, ?> of(int operation) {
        return switch (operation) {
            case OpCode.CREATE, OpCode.CREATE_2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL -> Routes.ZNODE_CREATE;
            case OpCode.DELETE -> Routes.ZNODE_DELETE;
            case OpCode.SET_DATA -> Routes.ZNODE_SET;
            case OpCode.SET_ACL -> Routes.ACL_SET;
            case OpCode.MULTI -> Routes.ZNODE_MULTI;
            case OpCode.EXISTS -> Routes.ZNODE_EXISTS;
            case OpCode.GET_DATA -> Routes.ZNODE_GET;
            case OpCode.GET_ACL -> Routes.ACL_GET;
            case OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 -> Routes.ZNODE_CHILDREN;
            case OpCode.MULTI_READ -> Routes.ZNODE_MULTI_READ;
            case OpCode.SYNC -> Routes.ZNODE_SYNC;
            case OpCode.PING -> Routes.SESSION_HEARTBEAT;
            case OpCode.CLOSE -> Routes.SESSION_CLOSE;
            case OpCode.AUTH, OpCode.SASL -> Routes.AUTHENTICATE;
            case OpCode.WHO_AM_I -> Routes.WHO_AM_I;
            default -> null;
        };
    }
}
