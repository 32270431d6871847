package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.support.WorkScope;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A worker's ownership of one partition, from when it is gained until it is released. */
public final class Holding {
    private final int partition;
    private final Fence fence;
    private final WorkScope scope;
    private final Consumer<Holding> onRelease;
    private final AtomicBoolean begun = new AtomicBoolean();
    private final AtomicBoolean released = new AtomicBoolean();
    private final Sinks.Empty<Void> leaving = Sinks.empty();
    private final Sinks.Empty<Void> over = Sinks.empty();

    /** Whether the {@code Lost} event was emitted. Accessed only by {@link PartitionWorkerRunner}. */
    private boolean lost;

    Holding(int partition, Fence fence, WorkScope scope, Consumer<Holding> onRelease) {
        this.partition = partition;
        this.fence = fence;
        this.scope = scope;
        this.onRelease = onRelease;
    }

    /** The zero-based partition number. */
    public int partition() {
        return partition;
    }

    /**
     * The fence for writes on this partition. The service rejects fenced writes before the partition gets its next
     * owner, and keeps rejecting them if the partition returns to this worker.
     */
    public Fence fence() {
        return fence;
    }

    /**
     * Completes when the partition is being reassigned. The next worker waits for the release, so there is time to
     * finish work in progress, unless {@link #over} completes first.
     */
    public Mono<Void> leaving() {
        return leaving.asMono();
    }

    /**
     * Completes when work on the partition must stop: the session lease is about to run out, or the partition was
     * released. May signal on any thread.
     */
    public Mono<Void> over() {
        return over.asMono();
    }

    /**
     * Releases the partition. Call this method after {@link PartitionEvent.Lost}, once the work has stopped. An earlier
     * call leaves the partition assigned to this worker, but lets a later reassignment proceed without waiting.
     * {@link Partitions#work} calls this method automatically.
     */
    public void release() {
        if (released.compareAndSet(false, true)) {
            onRelease.accept(this);
        }
    }

    /**
     * Marks the work as started. Returns false if the work has already started, or if the partition was lost while the
     * work was queued.
     */
    boolean begin() {
        return begun.compareAndSet(false, true);
    }

    WorkScope scope() {
        return scope;
    }

    boolean isReleased() {
        return released.get();
    }

    boolean isLost() {
        return lost;
    }

    /** Marks the partition as lost. Returns false if it was already lost. */
    boolean lose() {
        boolean first = !lost;
        lost = true;
        leaving.tryEmitEmpty();
        return first;
    }

    void end() {
        leaving.tryEmitEmpty();
        over.tryEmitEmpty();
    }

    @Override
    public String toString() {
        return fence.toString();
    }
}
