package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/**
 * The measurements of one client's recipes. Nothing is measured until a {@link Recorder} is added. Thread-safe.
 *
 * <p>A label is a path. Locks and jobs each get at most {@link #LABELS_MAX} labels, and further paths share {@link #OTHER}.
 */
public final class RecipeMeters {
    public static final int LABELS_MAX = 100;
    public static final String OTHER = "other";

    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    public enum LockOutcome {
        ACQUIRED,
        TIMEOUT,
        CANCELLED,
        FAILED
    }

    /** @param age how long the next element that no consumer has taken has been ready; zero if there is none */
    public record Backlog(long ready, long delayed, long failed, Duration age) {}

    /** Receives the measurements, on any thread. It must not block. */
    public interface Recorder {
        void lockWaited(String label, LockOutcome outcome, long nanos);

        void jobFailed(String label, boolean givenUp);

        /** @param backlog null if it is no longer known */
        void queueSampled(String label, @Nullable Backlog backlog);
    }

    private final List<Recorder> recorders = new CopyOnWriteArrayList<>();
    private final Sinks.Empty<Void> recording = Sinks.empty();
    private final Set<String> lockLabels = new HashSet<>();
    private final Set<String> jobLabels = new HashSet<>();

    /** The shared sampling of each queue that is in use; at most {@link #LABELS_MAX}. */
    private final Map<ZnodePath, Flux<?>> samplers = new HashMap<>();

    private RecipeMeters() {}

    public static RecipeMeters of(FluxkeeperClient client) {
        return ClientInternals.attachment(client, RecipeMeters.class, RecipeMeters::new);
    }

    public void add(Recorder recorder) {
        recorders.add(recorder);
        recording.tryEmitEmpty();
    }

    public boolean isRecording() {
        return !recorders.isEmpty();
    }

    /** Measures one acquisition. The label is the lock's parent, since applications often have a lock for each account or order. */
    public <T> Mono<T> timeLockWait(ZnodePath lock, Mono<T> acquisition) {
        if (!isRecording()) {
            return acquisition;
        }
        String label = label(lockLabels, Objects.requireNonNullElse(lock.parent(), lock));
        long start = now();
        AtomicBoolean ended = new AtomicBoolean();
        Consumer<LockOutcome> end = outcome -> {
            if (!ended.getAndSet(true)) {
                recorders.forEach(recorder -> recorder.lockWaited(label, outcome, now() - start));
            }
        };
        return acquisition
                .doOnNext(lease -> end.accept(LockOutcome.ACQUIRED))
                .doOnError(failure ->
                        end.accept(failure instanceof TimeoutException ? LockOutcome.TIMEOUT : LockOutcome.FAILED))
                .doOnCancel(() -> end.accept(LockOutcome.CANCELLED));
    }

    private static long now() {
        return Schedulers.parallel().now(TimeUnit.NANOSECONDS);
    }

    /** Counts a failed attempt at an element or task of the queue or run at the path. */
    public void jobFailed(ZnodePath path, boolean givenUp) {
        recorders.forEach(recorder -> recorder.jobFailed(label(jobLabels, path), givenUp));
    }

    /**
     * Samples a queue's backlog periodically, until all callers for this path have disposed of their result.
     *
     * @param sample must not be bound to a session; a failure makes the backlog unknown until the next sample
     */
    public Disposable sampleQueue(ZnodePath path, Mono<Backlog> sample) {
        return recording
                .asMono()
                .thenMany(Flux.defer(() -> sampler(path, sample)))
                .subscribe();
    }

    private synchronized Flux<?> sampler(ZnodePath path, Mono<Backlog> sample) {
        if (samplers.size() == LABELS_MAX && !samplers.containsKey(path)) {
            return Flux.empty();
        }
        return samplers.computeIfAbsent(
                path,
                first -> sample.onErrorComplete()
                        .doOnSuccess(backlog -> sampled(path, backlog))
                        .then(Mono.delay(SAMPLE_INTERVAL))
                        .repeat()
                        .doFinally(end -> stopSampling(path))
                        .share());
    }

    private synchronized void stopSampling(ZnodePath path) {
        samplers.remove(path);
        sampled(path, null);
    }

    private void sampled(ZnodePath path, @Nullable Backlog backlog) {
        recorders.forEach(recorder -> recorder.queueSampled(path.value(), backlog));
    }

    private synchronized String label(Set<String> known, ZnodePath path) {
        if (known.size() < LABELS_MAX) {
            known.add(path.value());
        }
        return known.contains(path.value()) ? path.value() : OTHER;
    }
}
