package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.recipe.support.LeaseTimer;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A granted lock, shared by its {@link Lease} and by the leases of re-entries. Thread-safe. */
final class Grant {
    final LockSpec spec;
    final LeaseTimer timer;
    final String description;
    final Fence fence;

    private final LockAttempt attempt;

    /** The leases that have not been released. Guarded by this object's monitor. */
    private final Set<Lease> leases = new LinkedHashSet<>(2);

    private volatile boolean lost;
    private boolean released;

    Grant(LockSpec spec, LeaseTimer timer, LockAttempt attempt, Zxid token, List<ZnodePath> nodes) {
        this.spec = spec;
        this.timer = timer;
        this.attempt = attempt;
        this.description = "the lock on " + spec;
        this.fence = Fence.of(timer.client(), description, token, nodes);
    }

    /** Returns another lease; null if the lock is no longer held. */
    synchronized @Nullable Lease newLease() {
        if (lost || released) {
            return null;
        }
        Lease lease = new Lease(this);
        leases.add(lease);
        return lease;
    }

    boolean isLost() {
        return lost;
    }

    synchronized boolean isReleased() {
        return released;
    }

    void lose() {
        List<Lease> affected;
        synchronized (this) {
            lost = true;
            affected = List.copyOf(leases);
        }
        affected.forEach(Lease::end);
    }

    /** Releases the lock if this was its last lease. */
    Mono<Void> release(Lease lease) {
        synchronized (this) {
            leases.remove(lease);
            if (!leases.isEmpty()) {
                return Mono.empty();
            }
            released = true;
        }
        return attempt.release();
    }
}
