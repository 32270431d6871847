package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.client.recipe.work.WorkQueue;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Warns once if a worker's default concurrency keeps tasks from starting. Tasks that wait for each other would hang silently. */
final class BusySlots {
    private static final Logger LOG = LoggerFactory.getLogger(Tasks.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final int slots;
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicLong starts = new AtomicLong();
    private volatile boolean warned;

    BusySlots(int slots) {
        this.slots = slots;
    }

    <T> Mono<T> track(Mono<T> task) {
        return Mono.using(
                () -> {
                    starts.incrementAndGet();
                    return running.incrementAndGet();
                },
                count -> task,
                count -> running.decrementAndGet());
    }

    /** Completes after the warning. */
    Mono<Void> monitor(Run run) {
        return Mono.fromSupplier(starts::get)
                .delayElement(CHECK_INTERVAL)
                .filter(before -> !warned && before == starts.get() && running.get() >= slots)
                .filterWhen(busy ->
                        WorkQueue.hasUnclaimed(run.client(), run.queue()).onErrorReturn(false))
                .doOnNext(busy -> {
                    warned = true;
                    LOG.warn(
                            "all {} slots of the worker of {} have been busy with the same tasks for {} s, and other tasks"
                                    + " are waiting. To run more at a time, set Worker.concurrency",
                            slots,
                            run.layout().run(),
                            CHECK_INTERVAL.toSeconds());
                })
                .repeat(() -> !warned)
                .then();
    }
}
