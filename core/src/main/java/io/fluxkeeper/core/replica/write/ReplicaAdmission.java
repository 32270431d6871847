package io.fluxkeeper.core.replica.write;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.admission.WriteAdmission;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.session.Attachments;
import io.fluxkeeper.core.state.StateMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Connects {@link WriteAdmission} to the replica. Logs a message when a limit is reached, at most once a minute per
 * limit.
 */
final class ReplicaAdmission implements WriteAdmission.Peer {
    private static final int LOG_INTERVAL_MILLIS = 60_000;

    private final ReplicaContext context;
    private final Attachments attachments;

    /**
     * Maps a limit's name to the tick from which it may be logged again. The map stays small: there are four limits.
     */
    private final Map<String, Long> quietUntilTick = new HashMap<>();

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
        if (context.tick >= quietUntilTick.getOrDefault(limit, 0L)) {
            quietUntilTick.put(limit, context.tick + LOG_INTERVAL_MILLIS / context.config.tickMillis());
            context.output.warn(message);
        }
    }
}
