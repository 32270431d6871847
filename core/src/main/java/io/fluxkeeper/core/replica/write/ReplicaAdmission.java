package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.WriteAdmission;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.state.StateMachine;
import java.util.List;

/** Connects {@link WriteAdmission} to the replica. */
final class ReplicaAdmission implements WriteAdmission.Peer {
    private final ReplicaContext context;
    private final Attachments attachments;

    ReplicaAdmission(ReplicaContext context, Attachments attachments) {
        this.context = context;
        this.attachments = attachments;
    }

    @Override
    public StateMachine state() {
        return context.state;
    }

    @Override
    public int ensembleSize() {
        return context.config.ensemble().peers().size();
    }

    @Override
    public List<SessionId> sessionsOf(long connection) {
        return attachments.on(connection);
    }

    @Override
    public void limitReached(String limit, String message) {
        context.limits.reached(limit, message);
    }
}
