package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.repair.PurgeErasure;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Decides when this peer runs a {@link PurgeErasure}, and paces its steps. One erasure covers all purges before it. */
final class ErasureProcessor implements ReplicaProcessor {
    /** Lets a series of purges end, and the leader rewrite the undo blocks that they share with other paths. */
    private static final int DELAY_MILLIS = 10_000;

    /** An erasure copies the peer's data, so the next one waits this long. */
    private static final int PAUSE_MILLIS = 5 * 60_000;

    private static final int STEP_MILLIS = 3_000;

    /** The journal cannot begin with a segment that directly follows a truncation, so another is started after this time. */
    private static final int SEGMENT_RETRY_MILLIS = 60_000;

    private final ReplicaContext context;
    private final Checkpointer checkpointer;
    private final DurabilityGate gate;
    private final Supplier<List<ReplicaEffect>> effects;

    private Zxid erased = Zxid.ZERO;
    private PurgeErasure.@Nullable Request running;
    private boolean stepInFlight;
    private long dueTick;
    private long segmentRetryTick;
    private Zxid appliedAtSegment = Zxid.ZERO;
    private Zxid appliedAtLastStep = Zxid.ZERO;

    /** @param effects returns the effects of the current batch */
    ErasureProcessor(
            ReplicaContext context,
            Checkpointer checkpointer,
            DurabilityGate gate,
            Supplier<List<ReplicaEffect>> effects) {
        this.context = context;
        this.checkpointer = checkpointer;
        this.gate = gate;
        this.effects = effects;
        this.dueTick = tickIn(DELAY_MILLIS);
    }

    /** Whether this peer's files may hold purged data. */
    boolean isPending() {
        Zxid purge = context.state.undo().lastPurge();
        return purge.value() != 0 && !purge.equals(erased);
    }

    @Override
    public void tick() {
        // A peer without a leader keeps its files, since a repair may need them.
        if (!isPending()) {
            dueTick = Math.max(dueTick, tickIn(DELAY_MILLIS));
        } else if (context.tick >= dueTick
                && !stepInFlight
                && context.status.serving()
                && !context.loadingSnapshot
                && !context.shuttingDown) {
            step();
        }
    }

    private void step() {
        PurgeErasure.Request request = running;
        if (request == null) {
            checkpointer.flushAll(effects.get());
            request = new PurgeErasure.Request(context.state.undo().lastPurge(), startSegment());
            running = request;
        }
        context.broadcast.prepareTrim();
        stepInFlight = true;
        effects.get().add(new ReplicaEffect.ErasePurged(request));
    }

    private long startSegment() {
        appliedAtSegment = context.state.applied();
        segmentRetryTick = tickIn(SEGMENT_RETRY_MILLIS);
        return gate.startSegment();
    }

    void onStep(PurgeErasure.Status status) {
        stepInFlight = false;
        dueTick = tickIn(status == PurgeErasure.Status.ERASED ? PAUSE_MILLIS : STEP_MILLIS);
        PurgeErasure.Request request = running;
        if (request == null || context.loadingSnapshot) {
            return;
        }
        switch (status) {
            case ERASED, ALREADY_ERASED -> {
                erased = request.purge();
                running = null;
            }
            // Newer entries stay, so that a follower that lags a little needs no snapshot.
            case NEEDS_LOG_TRIM -> context.broadcast.releaseEntries(appliedAtLastStep);
            case NEEDS_CHECKPOINT -> {
                if (context.tick >= segmentRetryTick && !context.state.applied().equals(appliedAtSegment)) {
                    startSegment();
                }
            }
            case WAITING, NEEDS_COMPACTION -> {}
        }
        appliedAtLastStep = context.state.applied();
    }

    @Override
    public void stateReplaced() {
        running = null;
    }

    private long tickIn(int millis) {
        return context.tick + context.ticksOf(millis);
    }
}
