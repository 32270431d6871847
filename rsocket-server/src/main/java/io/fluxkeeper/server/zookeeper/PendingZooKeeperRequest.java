package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.watch.WatchedEvent.Kind;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.front.RequestCost;
import io.fluxkeeper.server.load.LoadRequest;
import java.util.List;

/**
 * A pending request with the details needed to encode its response. Also serves as the replica's reply handle.
 *
 * @param xid the client's request number, which the response repeats
 * @param operation the request's {@link OpCode}
 * @param operations the opcodes of a multi's results, in order; empty for other requests
 * @param paths the paths of a write multi's operations; empty for other requests
 * @param failedOperation the index of the multi operation that was rejected during decoding, or -1
 * @param baseCost the request's base memory cost, as computed by {@link RequestCost#base}
 */
record PendingZooKeeperRequest(
        ZooKeeperConnection connection,
        int xid,
        int operation,
        FifoRequest request,
        String path,
        List<Integer> operations,
        List<String> paths,
        int failedOperation,
        int baseCost,
        long startNanos)
        implements ReplyHandle, LoadRequest {
    /** The memory charged for the request until it is answered. */
    long cost() {
        return baseCost + RequestCost.decoded(request, operations.size());
    }

    /** The path of the request's first znode, or empty if it has none. */
    String subject() {
        return paths.isEmpty() ? path : paths.get(0);
    }

    @Override
    public boolean isWrite() {
        return request instanceof FifoRequest.Logged;
    }

    @Override
    public Kind loadKind() {
        if (isWrite()) {
            return Kind.WRITE;
        }
        boolean reads = request instanceof FifoRequest.Read
                || request instanceof FifoRequest.ReadAll
                || request instanceof FifoRequest.LookUp
                || request instanceof FifoRequest.Watch
                || request instanceof FifoRequest.Restore;
        return reads ? Kind.READ : Kind.OTHER;
    }

    @Override
    public String loadPath() {
        ZnodePath first = request instanceof FifoRequest.ReadAll multi
                        && !multi.requests().isEmpty()
                ? multi.requests().get(0).subject()
                : null;
        return first == null ? subject() : first.value();
    }

    @Override
    public void deliver(ServerReply reply, Zxid applied) {
        connection.outbox().add(() -> connection.answered(this, reply, applied));
    }
}
