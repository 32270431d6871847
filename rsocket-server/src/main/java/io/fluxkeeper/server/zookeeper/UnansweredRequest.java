package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.LineRequest;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.server.front.RequestCost;
import java.util.List;

/**
 * A request and what its answer must look like; for the replica, whoever waits for it.
 *
 * @param xid the client's own number, which the answer repeats
 * @param operation its {@link OpCode}
 * @param operations those of a multi, in order; empty for others
 * @param paths of those that change something
 * @param failedOperation of a multi that was refused before it was handed in; -1 for none
 * @param baseCost from {@link RequestCost#base}
 */
record UnansweredRequest(
        ZooKeeperConnection connection,
        int xid,
        int operation,
        LineRequest request,
        String path,
        List<Integer> operations,
        List<String> paths,
        int failedOperation,
        int baseCost,
        long startNanos)
        implements ReplyHandle {
    /** What it is charged until it is answered. */
    long cost() {
        return baseCost + RequestCost.decoded(request, operations.size());
    }

    /** The path that it is about, the first of several; empty for none. */
    String subject() {
        return paths.isEmpty() ? path : paths.get(0);
    }

    @Override
    public void deliver(ServerReply reply, Zxid applied) {
        connection.outbox().gather(() -> connection.answered(this, reply, applied));
    }
}
