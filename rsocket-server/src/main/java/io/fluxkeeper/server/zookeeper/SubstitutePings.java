package io.fluxkeeper.server.zookeeper;

import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.server.front.PausedSessions;
import io.fluxkeeper.server.front.ReplicaInputQueue;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Pings in place of a client whose own pings are unread. The response goes to the client, which would otherwise give up
 * the connection after two thirds of its session timeout. The leader confirms it like any ping, so the client never
 * takes a lost session for alive. Confined to the connection's event loop.
 */
final class SubstitutePings implements PausedSessions.Reading {
    private static final int PING_XID = -2;

    /** Twice as many as a client sends, because its last ping may be a third of the timeout old when a pause begins. */
    private static final int PINGS_PER_TIMEOUT = 6;

    private final ZooKeeperConnection connection;
    private final ReplicaInputQueue lane;
    private final Duration interval;
    private @Nullable PendingZooKeeperRequest unanswered;

    SubstitutePings(ZooKeeperConnection connection, ReplicaInputQueue lane, ServerReply.SessionOpened session) {
        this.connection = connection;
        this.lane = lane;
        this.interval = Duration.ofMillis(session.timeoutMillis()).dividedBy(PINGS_PER_TIMEOUT);
    }

    @Override
    public boolean isPaused() {
        return !connection.isClosing() && connection.frames().isPaused();
    }

    @Override
    public boolean isPausedByPeer() {
        return connection.frames().isPausedByPeer();
    }

    @Override
    public Duration renewalInterval() {
        return interval;
    }

    @Override
    public void renewSessions() {
        if (unanswered == null) {
            FifoRequest heartbeat = new FifoRequest.Heartbeat();
            PendingZooKeeperRequest ping = new PendingZooKeeperRequest(
                    connection, PING_XID, OpCode.PING, heartbeat, "", List.of(), List.of(), -1, 0, System.nanoTime());
            unanswered = ping;
            lane.send(new ReplicaInput.FifoRequested(
                    connection.number(),
                    ping,
                    heartbeat,
                    connection.identities().known()));
        }
    }

    /** Notes that a request was answered, and returns whether it was a substitute. */
    @SuppressWarnings("ReferenceEquality")
    boolean answered(PendingZooKeeperRequest request) {
        boolean substitute = request == unanswered;
        if (substitute) {
            unanswered = null;
        }
        return substitute;
    }
}
