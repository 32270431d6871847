package io.fluxkeeper.client.recipe.support;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.SessionState;
import io.fluxkeeper.client.support.OwnThread;
import io.fluxkeeper.client.support.RunningWork;
import io.fluxkeeper.core.SessionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Lets all work of a client share one timer per session and safety margin, since a timer would cost more than a lock. Thread-safe. */
final class LeaseAlarms {
    private static final int SIGNAL_THREADS_MAX = 64;

    private record Key(SessionId session, Duration margin) {}

    /** The subscribers of each running timer. Guarded by this object's monitor. */
    private final Map<Key, Set<MonoSink<Void>>> waiting = new HashMap<>();

    private LeaseAlarms() {}

    /** Completes when the lease has run out or its session has ended. */
    static Mono<Void> awaitExpiry(LeaseTimer lease) {
        return Mono.create(sink -> ClientInternals.attachment(lease.client(), LeaseAlarms.class, LeaseAlarms::new)
                .add(lease, sink));
    }

    private void add(LeaseTimer lease, MonoSink<Void> sink) {
        Key key = new Key(lease.session(), lease.margin());
        boolean first;
        Set<MonoSink<Void>> sinks;
        synchronized (this) {
            first = !waiting.containsKey(key);
            sinks = waiting.computeIfAbsent(key, absent -> new LinkedHashSet<>());
            sinks.add(sink);
        }
        sink.onCancel(() -> remove(sinks, sink));
        if (first) {
            RunningWork.run(null, () -> start(lease, key, sinks));
        }
    }

    /** The timer has a thread of its own, because the application may keep all of Reactor's busy. */
    private void start(LeaseTimer lease, Key key, Set<MonoSink<Void>> sinks) {
        Scheduler timer = OwnThread.named("fluxkeeper-lease");
        // Check again after each wait, because a heartbeat may have extended the lease.
        Mono<Void> runsOut = Mono.defer(() -> Mono.delay(lease.left(), timer))
                .repeat(() -> !lease.left().isZero() && keepIfUsed(key, sinks))
                .then();
        Runnable expire = () -> {
            take(key, sinks).forEach(MonoSink::success);
            timer.dispose();
        };
        Mono.firstWithSignal(lease.sessionOver(), endsEarly(lease), runsOut.doOnSuccess(_ -> signal(take(key, sinks))))
                .subscribe(null, _ -> expire.run(), expire);
    }

    /** One work's cancellation and its subscriber's reaction must not delay the cancellation of another. */
    private static void signal(List<MonoSink<Void>> sinks) {
        if (sinks.isEmpty()) {
            return;
        }
        Scheduler threads =
                Schedulers.newBoundedElastic(SIGNAL_THREADS_MAX, sinks.size(), "fluxkeeper-lease-end", 1, true);
        Flux.fromIterable(sinks)
                .flatMap(sink -> Mono.fromRunnable(sink::success).subscribeOn(threads), sinks.size())
                .doFinally(_ -> threads.dispose())
                .subscribe();
    }

    /** Completes if the client gives up the lease before its time, as it does after a rollback of the service. */
    private static Mono<Void> endsEarly(LeaseTimer lease) {
        return lease.client()
                .sessionStates()
                .filter(state ->
                        state instanceof SessionState.Suspended && lease.left().isZero())
                .next()
                .then();
    }

    private synchronized void remove(Set<MonoSink<Void>> sinks, MonoSink<Void> sink) {
        sinks.remove(sink);
    }

    private synchronized boolean keepIfUsed(Key key, Set<MonoSink<Void>> sinks) {
        if (sinks.isEmpty()) {
            take(key, sinks);
        }
        return !sinks.isEmpty();
    }

    @SuppressWarnings("ReferenceEquality")
    private synchronized List<MonoSink<Void>> take(Key key, Set<MonoSink<Void>> sinks) {
        waiting.computeIfPresent(key, (same, current) -> current == sinks ? null : current);
        List<MonoSink<Void>> taken = List.copyOf(sinks);
        sinks.clear();
        return taken;
    }
}
