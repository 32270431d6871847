package io.fluxkeeper.server.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.partition.Holding;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Tracks which worker owns which piece of work, as reported by the work itself. */
final class OwnershipTracker {
    private final AtomicReferenceArray<@Nullable Holding> owner;
    private final AtomicInteger gains = new AtomicInteger();
    private final List<String> violations = new CopyOnWriteArrayList<>();

    OwnershipTracker(int partitions) {
        owner = new AtomicReferenceArray<>(partitions);
    }

    Disposable work(Partitions partitions, FluxkeeperClient client, Worker worker) {
        return partitions
                .work(client, worker, this::whileHeld)
                .subscribe(nothing -> {}, failure -> violations.add(worker + " failed: " + failure));
    }

    private Flux<Void> whileHeld(Holding holding) {
        return Flux.<Void>never().doOnSubscribe(begun -> begin(holding)).doOnCancel(() -> end(holding));
    }

    private void begin(Holding holding) {
        gains.incrementAndGet();
        Holding before = owner.getAndSet(holding.partition(), holding);
        if (before != null) {
            violations.add(holding + " while " + before);
        }
    }

    private void end(Holding holding) {
        if (!owner.compareAndSet(holding.partition(), holding, null)) {
            violations.add(holding + " ended when it had another owner");
        }
    }

    int gains() {
        return gains.get();
    }

    int owned() {
        int owned = 0;
        for (int i = 0; i < owner.length(); i++) {
            owned += owner.get(i) == null ? 0 : 1;
        }
        return owned;
    }

    void assertNeverTwo() {
        assertThat(violations).isEmpty();
    }
}
