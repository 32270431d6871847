package io.fluxkeeper.core.replica;

import io.fluxkeeper.core.consensus.Input;
import io.fluxkeeper.core.repair.RewriteProgress;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.maintenance.SpaceReclaimer;
import io.fluxkeeper.core.state.StateSlice;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies the state in memory to a store that is replacing its file, after damage or a purge. */
final class RewriteProcessor implements ReplicaProcessor {
    /** How long a leader waits for another peer's copy of a block before it gives the block up. */
    private static final int FETCH_WAIT_MILLIS = 10_000;

    /** How long a peer that can ask others waits for a copy, or for a quorum to drop the block, before it writes a placeholder. */
    private static final int PLACEHOLDER_WAIT_MILLIS = FETCH_WAIT_MILLIS + 2_000;

    /** The same wait for a peer that is stopping, which must end well within {@code shutdownTimeout}. */
    private static final int STOPPING_WAIT_MILLIS = 4_000;

    private final ReplicaContext context;
    private final Checkpointer checkpointer;
    private final SpaceReclaimer reclaimer;
    private final BooleanSupplier linked;
    private final Supplier<List<ReplicaEffect>> effects;

    private boolean running;
    private StateSlice.@Nullable Position wanted;
    private List<String> missingBlocks = List.of();
    private long truncateAtTick;
    /** For how long the same blocks have been missing while another peer could be asked for them. */
    private int fetchTicks;

    private @Nullable Runnable afterRewrite;

    /**
     * @param linked returns whether any other peer is connected
     * @param effects returns the effects of the current batch
     */
    RewriteProcessor(
            ReplicaContext context,
            Checkpointer checkpointer,
            SpaceReclaimer reclaimer,
            BooleanSupplier linked,
            Supplier<List<ReplicaEffect>> effects) {
        this.context = context;
        this.checkpointer = checkpointer;
        this.reclaimer = reclaimer;
        this.linked = linked;
        this.effects = effects;
    }

    void onProgress(RewriteProgress progress) {
        running = true;
        wanted = progress.wanted() == null ? wanted : progress.wanted();
        if (!progress.missingBlocks().equals(missingBlocks)) {
            missingBlocks = progress.missingBlocks();
            fetchTicks = 0;
            boolean alone = context.config.ensemble().others().isEmpty();
            truncateAtTick = context.tick + (alone ? 1 : context.ticksOf(FETCH_WAIT_MILLIS));
        }
        if (!context.loadingSnapshot) {
            sendWantedRows();
            // Free memory as after a checkpoint, but keep the journal.
            context.state.committed(progress.stored(), context.config.bounds().changeLogMemoryBytes());
            context.broadcast.handle(new Input.Checkpointed(progress.stored()), context.effects);
        }
    }

    void onEnded() {
        running = false;
        wanted = null;
        missingBlocks = List.of();
        Runnable waiting = afterRewrite;
        afterRewrite = null;
        if (waiting != null) {
            waiting.run();
        }
    }

    /** Runs the task once no rewrite is running. A later task replaces one that still waits. */
    void afterRewrite(Runnable task) {
        if (running) {
            afterRewrite = task;
        } else {
            task.run();
        }
    }

    private void sendWantedRows() {
        StateSlice.Position from = wanted;
        if (from != null) {
            wanted = null;
            checkpointer.flushAll(effects.get());
            effects.get()
                    .add(new ReplicaEffect.RewriteRows(
                            context.state.slice(from, context.config.bounds().sliceMax())));
        }
    }

    @Override
    public void tick() {
        if (!running || context.loadingSnapshot) {
            return;
        }
        sendWantedRows();
        if (!missingBlocks.isEmpty()) {
            giveUpWhenDue();
        }
    }

    /**
     * Dropping a block needs a quorum, which may in turn need this peer's snapshot. A placeholder completes the file without
     * one. An isolated peer keeps waiting for a copy, unless it is about to stop and lose the state in its memory.
     */
    private void giveUpWhenDue() {
        if (context.tick >= truncateAtTick && reclaimer.giveUp(missingBlocks)) {
            truncateAtTick = context.tick + context.ticksOf(FETCH_WAIT_MILLIS);
        }
        boolean due =
                linked.getAsBoolean() ? ++fetchTicks >= context.ticksOf(PLACEHOLDER_WAIT_MILLIS) : afterRewrite != null;
        boolean stopsSoon = afterRewrite != null && fetchTicks >= context.ticksOf(STOPPING_WAIT_MILLIS);
        if ((due || stopsSoon) && context.state.allowsPlaceholders()) {
            checkpointer.flushAll(effects.get());
            effects.get().add(new ReplicaEffect.RewriteRows(context.state.markLost(missingBlocks)));
            missingBlocks = List.of();
        }
    }
}
