package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.support.RunningCode;
import io.fluxkeeper.client.support.RunningWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Checks that owners of a resource never overlap, and that the service rejects the fence of every replaced owner. */
final class OwnerChecks {
    static final String TWO_OWNERS = "never two owners";
    static final String STALE_FENCE = "no stale fence accepted";

    /** Every resource has this capacity, so an owner of this weight is exclusive. */
    static final int WHOLE = 100;

    private record Hold(String resource, int weight, VirtualLoop process, Fence fence) {}

    private final SimulatedEnsemble ensemble;
    private final List<Hold> holds = new ArrayList<>();
    private final Map<String, Hold> lastHolds = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<Hold, Long> leaseEnds = new HashMap<>();
    private final List<RunningCode> calls = new ArrayList<>();
    private int rejectedFences;

    OwnerChecks(SimulatedEnsemble ensemble) {
        this.ensemble = ensemble;
    }

    /** Counts the process as an owner until the work and a cleanup of random length have ended. */
    <T> Mono<T> hold(
            FluxkeeperClient client, VirtualLoop process, String resource, int weight, Fence fence, Mono<T> work) {
        Hold hold = new Hold(resource, weight, process, fence);
        Mono<Long> cleanup = Mono.defer(
                        () -> Mono.delay(Duration.ofMillis(ensemble.random().nextInt(100))))
                .doOnNext(done -> holds.remove(hold))
                .doOnCancel(() -> holds.remove(hold));
        return Work.withCleanup(work.doFirst(() -> enter(client, hold)), cleanup);
    }

    /**
     * Counts the process as an owner while its work is in a call that ignores the cancellation, up to the end of its lease. A
     * simulation's only thread cannot block, so the call is registered as the task of a scheduler would be.
     */
    Mono<Long> holdInBlockingCall(
            FluxkeeperClient client, VirtualLoop process, String resource, int weight, Fence fence) {
        return Mono.create(sink -> {
            Hold hold = new Hold(resource, weight, process, fence);
            FluxkeeperClient session =
                    client.inSession(ClientInternals.recipeHost(client).liveSession());
            Runnable renew =
                    () -> leaseEnds.merge(hold, now() + session.leaseLeft().toMillis(), Math::max);
            renew.run();
            enter(client, hold);
            RunningCode call = RunningCode.begin(RunningWork.current(), () -> {});
            calls.add(call);
            long longest = ensemble.random().nextBoolean()
                    ? 500
                    : 3 * client.sessionTimeout().toMillis();
            long end = now() + ensemble.random().nextLong(longest);
            RunningWork.run(
                    null,
                    () -> Mono.delay(Duration.ofMillis(50))
                            .doOnNext(_ -> renew.run())
                            .repeat(() -> now() < end)
                            .subscribe(null, null, () -> {
                                holds.remove(hold);
                                calls.remove(call);
                                call.returned();
                                sink.success(0L);
                            }));
        });
    }

    /** The calls of killed processes would otherwise stay registered in this JVM. */
    void endCalls() {
        List.copyOf(calls).forEach(RunningCode::returned);
    }

    private long now() {
        return ensemble.clock().millis();
    }

    private void enter(FluxkeeperClient client, Hold hold) {
        ensemble.note("holds " + hold.resource());
        holds.add(hold);
        // A process that is paused or dead does no work; its fence protects the resource.
        if (running()
                        .filter(other -> other.resource().equals(hold.resource()))
                        .mapToInt(Hold::weight)
                        .sum()
                > WHOLE) {
            violations.add(TWO_OWNERS + " at " + ensemble.clock().instant() + ": "
                    + running()
                            .filter(other -> other.resource().equals(hold.resource()))
                            .map(other -> other.process().machine() + " has " + other.fence())
                            .toList());
        }
        Hold last = lastHolds.put(hold.resource(), hold);
        if (last != null && hold.weight() == WHOLE) {
            Fence replaced = last.fence();
            // A worker whose lease is renewed in time resumes its partition with the same number.
            boolean resumed = hold.resource().startsWith("partition") && last.process() == hold.process();
            if (replaced.number() >= hold.fence().number() + (resumed ? 1 : 0)) {
                violations.add(STALE_FENCE + ": " + hold.fence() + " follows " + replaced);
            }
            client.raw()
                    .multi(replaced.checks())
                    .subscribe(
                            accepted -> violations.add(STALE_FENCE + ": " + replaced),
                            failure -> rejectedFences += failure instanceof NoNodeException ? 1 : 0);
        }
    }

    private Stream<Hold> running() {
        return holds.stream()
                .filter(hold -> hold.process().isRunning() && now() < leaseEnds.getOrDefault(hold, Long.MAX_VALUE));
    }

    /** The total weight of the owners of the resources with this prefix. */
    int weightOn(String prefix) {
        return running()
                .filter(hold -> hold.resource().startsWith(prefix))
                .mapToInt(Hold::weight)
                .sum();
    }

    int rejectedFences() {
        return rejectedFences;
    }

    void verify() {
        assertThat(violations).isEmpty();
    }
}
