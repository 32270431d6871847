package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.replica.contract.ReplyHandle;
import io.fluxkeeper.core.simulation.check.Call;
import io.fluxkeeper.core.simulation.check.Violation;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Reads from a peer that has no quorum. A read-only connection must show one committed state until it is closed. */
final class ReadOnlyClient {
    private static final int READ_TICKS = 5;

    private final Simulation simulation;
    private final SimulatedPeer peer;
    private final OperationMix mix;
    /** The read-only connection; 0 if there is none. */
    private long connection;

    private int process;
    private @Nullable Zxid shown;

    ReadOnlyClient(Simulation simulation, SimulatedPeer peer, SplittableRandom random) {
        this.simulation = simulation;
        this.peer = peer;
        this.mix = new OperationMix(1, false, false, false, random);
    }

    void tick() {
        if (!peer.isUp() || peer.isPaused() || simulation.tick() % READ_TICKS != 0) {
            return;
        }
        if (connection != 0 && process == peer.incarnation()) {
            read(connection);
        } else if (!peer.view().status().serving()) {
            connect(simulation.nextConnection());
        }
    }

    void closed(long closed) {
        connection = closed == connection ? 0 : connection;
    }

    private void connect(long next) {
        send(next, new ClientRequest.BeginReadOnly(), (reply, applied) -> {
            if (!(reply instanceof ServerReply.Refused)) {
                connection = next;
                process = peer.incarnation();
                shown = null;
            }
        });
    }

    private void read(long over) {
        Call call = new Call(0, null, mix.readWhole(ReadStamp.NONE), simulation.now(), Zxid.ZERO, false);
        send(over, call.request(), (reply, applied) -> {
            if (over != connection
                    || reply instanceof ServerReply.Refused refused && refused.code() != ErrorCode.NO_NODE) {
                return;
            }
            call.answered(simulation.now(), reply);
            simulation.checkers().answered(call);
            if (shown != null && !shown.equals(reply.zxid())) {
                throw new Violation("read-only connections", "%s follows a read at %s", call, shown);
            }
            shown = reply.zxid();
        });
    }

    private void send(long over, ClientRequest request, ReplyHandle handle) {
        peer.take(new ReplicaInput.Requested(over, handle, request, new byte[0], List.of()));
    }
}
