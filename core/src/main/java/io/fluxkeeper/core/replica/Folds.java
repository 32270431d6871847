package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Entry;
import io.fluxkeeper.core.replica.contract.FoldBounds;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells the store what has changed. Under load the same rows change again and again, so they wait; the change log, which
 * only grows, goes ahead of them in full blocks.
 */
final class Folds {
    /** Time between two times that the store is told of few rows; a tick, if that is longer. */
    static final int FOLD_MILLIS = 500;

    /** And of many. */
    static final int WAIT_MILLIS = 10_000;

    private final ReplicaContext context;
    private final FoldBounds bounds;

    /** The last transaction of which the store has got what it changed. */
    private Zxid folded;

    /** That state, if blocks may go ahead of it: older programs would take them for damage. */
    private @Nullable StateMeta behindBlocks;

    /** The chain at the last entry executed. */
    private long chain;

    private long loggedBytes;
    private long fewDueTick;
    private long manyDueTick;

    Folds(ReplicaContext context) {
        this.context = context;
        this.bounds = context.config.folds();
        this.folded = context.state.applied();
    }

    void executed(Entry entry) {
        chain = entry.chain();
        loggedBytes += entry.payload().length;
    }

    /** The state is another from now on: what executing changed in the one before is in it, and in the store. */
    void stateReplaced() {
        folded = context.state.applied();
        behindBlocks = null;
    }

    void endOfDrain(List<ReplicaEffect> effects) {
        StateMachine state = context.state;
        StateMeta told = behindBlocks;
        boolean full = state.untoldBytes() >= bounds.bytesMax();
        if (areRowsDue() || full && (told == null || state.bytesAhead() < bounds.bytesMax() / 2)) {
            tellAll(effects);
        } else if (full && told != null) {
            effects.add(new ReplicaEffect.Fold(state.takeAhead(told)));
        }
    }

    /** A peer that is about to stop keeps nothing back. */
    private boolean areRowsDue() {
        int rows = context.state.untoldChanges();
        return context.tick >= (rows <= bounds.fewRows() ? fewDueTick : manyDueTick)
                || context.shuttingDown
                || rows >= bounds.rowsMax()
                || loggedBytes >= bounds.loggedBytesMax();
    }

    /** Another peer is to get the state: an old one would leave it much to catch up with, or be no newer than its own. */
    void stopWaiting(List<ReplicaEffect> effects) {
        if (context.state.untoldChanges() > bounds.fewRows()) {
            tellAll(effects);
        }
    }

    /** Of all that was executed, if it does not know of it. */
    void tellAll(List<ReplicaEffect> effects) {
        StateMachine state = context.state;
        if (state.applied().equals(folded)) {
            return;
        }
        folded = state.applied();
        behindBlocks = state.semanticsVersion() >= SemanticsVersion.BLOCKS_AHEAD
                ? new StateMeta(folded, chain, state.digest())
                : null;
        fewDueTick = tickIn(FOLD_MILLIS);
        manyDueTick = tickIn(WAIT_MILLIS);
        effects.add(new ReplicaEffect.Fold(
                new StateDelta(folded, chain, state.digest(), state.takeChanges(), loggedBytes, null)));
        loggedBytes = 0;
    }

    private long tickIn(int millis) {
        return context.tick + Math.max(1, millis / context.config.tickMillis());
    }
}
