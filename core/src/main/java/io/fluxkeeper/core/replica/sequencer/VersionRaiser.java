package io.fluxkeeper.core.replica.sequencer;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.state.Applied;
import io.fluxkeeper.core.state.EncodedTransaction;
import io.fluxkeeper.core.state.MandatoryRaise;

/**
 * On the leader, raises a state that is too old to be served, one transaction at a time. Absent members are not waited for: a peer links
 * only if it supports {@link SemanticsVersion#OLDEST_SERVED}. A new ensemble has no release to go back to, so it gets the newest version
 * that its connected peers support.
 */
public final class VersionRaiser implements ReplicaProcessor {
    /** The pause after a step that the state machine has rejected, so that a defect cannot fill the journal. */
    private static final int RETRY_MILLIS = 60_000;

    private final ReplicaContext context;
    private final LeaderSequencer sequencer;
    private final FeatureVersionGate versions;

    private Zxid proposed = Zxid.ZERO;
    private long dueTick;

    public VersionRaiser(ReplicaContext context, LeaderSequencer sequencer, FeatureVersionGate versions) {
        this.context = context;
        this.sequencer = sequencer;
        this.versions = versions;
    }

    @Override
    public void endOfBatch() {
        if (context.state.isServable()
                || context.tick < dueTick
                || !sequencer.isEstablished(context.state)
                || context.broadcast.lastLogged().isAfter(context.state.applied())) {
            return;
        }
        boolean isNew = context.state.applied().equals(Zxid.ZERO);
        MandatoryRaise.Step step = MandatoryRaise.next(
                context.state, isNew ? versions.supportedByLinkedPeers() : SemanticsVersion.OLDEST_SERVED);
        EncodedTransaction encoded = EncodedTransaction.of(context.ownOrigin(), step.body());
        Zxid zxid = sequencer.propose(encoded, context.nowMillis, context.state, context.effects);
        if (zxid != null) {
            proposed = zxid;
            step.warnings().forEach(context.output::warn);
        }
    }

    @Override
    public void leaderLost() {
        proposed = Zxid.ZERO;
    }

    public void executed(Zxid zxid, Applied applied) {
        if (zxid.equals(proposed) && applied.reply() instanceof ServerReply.Refused refused) {
            dueTick = context.tick + context.ticksOf(RETRY_MILLIS);
            context.output.warn("Cannot raise the semantics version, so no client is served: " + refused.message()
                    + ". Please report this");
        }
    }
}
