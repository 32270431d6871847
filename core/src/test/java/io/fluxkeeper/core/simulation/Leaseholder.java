package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Call;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that only keeps its session alive, like the idle holder of a lock. It never moves to another peer. */
final class Leaseholder {
    private static final int HEARTBEATS_PER_TIMEOUT = 8;

    private final Simulation simulation;
    private final SimulatedPeer peer;
    private final int process;
    private final long connection;
    private final int timeoutTicks;
    private @Nullable SessionId session;

    Leaseholder(Simulation simulation, SimulatedPeer peer, int timeoutTicks) {
        this.simulation = simulation;
        this.peer = peer;
        this.timeoutTicks = timeoutTicks;
        process = peer.incarnation();
        connection = simulation.nextConnection();
        send(new ClientRequest.OpenSession(timeoutTicks * Simulation.TICK, null, null, Zxid.ZERO));
    }

    /** Whether this client has no session, or has lost its peer. */
    boolean isGone() {
        return session == null
                || peer.incarnation() != process
                || simulation.model().sessions().endOf(session) != null;
    }

    void tick() {
        if (!isGone() && simulation.tick() % (timeoutTicks / HEARTBEATS_PER_TIMEOUT) == 0) {
            send(new ClientRequest.Heartbeat(session));
        }
    }

    private void send(ClientRequest request) {
        Call call = new Call(0, session, request, simulation.now(), Zxid.ZERO, false);
        simulation.checkers().invoked(call);
        peer.take(new ReplicaInput.Requested(
                connection,
                (reply, applied) -> replied(call, reply),
                request,
                new byte[ClientRequest.OpenSession.PASSWORD_BYTES],
                List.of()));
    }

    private void replied(Call call, ServerReply reply) {
        if (reply instanceof ServerReply.SessionOpened opened) {
            session = opened.session();
        }
        if (!(reply instanceof ServerReply.Refused)) {
            call.answered(simulation.now(), reply);
            simulation.checkers().answered(call);
        }
    }
}
