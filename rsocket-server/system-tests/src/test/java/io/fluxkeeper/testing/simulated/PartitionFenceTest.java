package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.lock.LeaseLostException;
import io.fluxkeeper.client.recipe.partition.Holding;
import io.fluxkeeper.client.recipe.partition.PartitionEvent;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A partition's fence is valid for one grant. */
@Tag("slow")
class PartitionFenceTest {
    /** A worker that releases each lost partition immediately. */
    private static final class Owner {
        final Map<Integer, Fence> fences = new TreeMap<>();
        final Sinks.Empty<Void> drain = Sinks.empty();
        final Sinks.Empty<Void> cancel = Sinks.empty();
        final SimulatedProcess process;

        Owner(SimulatedEnsemble ensemble, String name, int count) {
            process = ensemble.start(
                    name,
                    client -> Partitions.of("/p", count)
                            .join(client, Worker.named(name).drainWhen(drain.asMono()))
                            .doOnNext(this::onEvent)
                            .takeUntilOther(cancel.asMono()));
        }

        private void onEvent(PartitionEvent event) {
            Holding holding = event.holding();
            if (event instanceof PartitionEvent.Gained) {
                fences.put(holding.partition(), holding.fence());
            } else {
                fences.remove(holding.partition());
                holding.release();
            }
        }
    }

    private static boolean isAccepted(SimulatedEnsemble ensemble, Fence fence) {
        boolean own = ensemble.await(
                fence.run(multi -> multi.set("/", "x")).hasElement().onErrorReturn(LeaseLostException.class, false));
        boolean other = ensemble.await(
                ensemble.client().raw().multi(fence.checks()).hasElement().onErrorReturn(NoNodeException.class, false));
        assertThat(other).isEqualTo(own);
        return own;
    }

    private static void awaitGrants(SimulatedEnsemble ensemble, int count) {
        ensemble.await(ensemble.client()
                .at("/p/grants")
                .stat()
                .filter(stat -> stat.numChildren() == count)
                .repeatWhenEmpty(again -> again.delayElements(Duration.ofSeconds(1))));
    }

    @Test
    @Tag("long")
    void onlyTheCurrentGrantIsAcceptedAmongAHundredThousand() {
        onlyTheCurrentGrantIsAccepted(100_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 3_000})
    void onlyTheCurrentGrantIsAccepted(int count) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            Owner a = new Owner(ensemble, "a", count);
            ensemble.runUntil(() -> a.fences.size() == count);
            Fence kept = a.fences.get(count / 2 - 1);
            Fence first = a.fences.get(count / 2);

            Owner b = new Owner(ensemble, "b", count);
            ensemble.runUntil(() -> b.fences.containsKey(count / 2));
            Fence second = b.fences.get(count / 2);
            assertThat(Stream.of(first, second, kept).map(fence -> isAccepted(ensemble, fence)))
                    .containsExactly(false, true, true);

            b.drain.tryEmitEmpty();
            ensemble.runUntil(() -> a.fences.size() == count);
            Fence third = a.fences.get(count / 2);
            assertThat(Stream.of(first, second, third, kept).map(fence -> isAccepted(ensemble, fence)))
                    .containsExactly(false, false, true, true);
            assertThat(second.number()).isStrictlyBetween(first.number(), third.number());

            a.cancel.tryEmitEmpty();
            awaitGrants(ensemble, 0);
            assertThat(isAccepted(ensemble, third)).isFalse();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 3_000})
    void killedAndClosedWorkersLeaveNoGrants(int count) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            Owner a = new Owner(ensemble, "a", count);
            Owner b = new Owner(ensemble, "b", count);
            ensemble.runUntil(() -> a.fences.size() == count / 2 && b.fences.size() == count / 2);
            a.process.kill();
            ensemble.runUntil(() -> b.fences.size() == count);
            awaitGrants(ensemble, count);
            ensemble.await(b.process.client().close());
            awaitGrants(ensemble, 0);
        });
    }

    @Test
    void deletedGrantsAreReplaced() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            Owner a = new Owner(ensemble, "a", 1);
            ensemble.runUntil(() -> a.fences.size() == 1);
            Fence old = a.fences.get(0);
            ensemble.await(ensemble.client().at("/p/grants").deleteSubtree());
            ensemble.runUntil(() -> a.fences.getOrDefault(0, old) != old);
            assertThat(isAccepted(ensemble, a.fences.get(0))).isTrue();
        });
    }

    @Test
    void noFenceIsAcceptedAfterTheNextGrantDespiteFaults() {
        Simulation.peers(3).seeds(20).run(ensemble -> {
            FluxkeeperClient other = ensemble.client();
            Map<Integer, Fence> latest = new TreeMap<>();
            List<Fence> stale = new ArrayList<>();
            for (String name : List.of("a", "b", "c")) {
                ensemble.start(
                        name,
                        options -> options.requestTimeout(Duration.ofMillis(500)),
                        client -> Partitions.of("/p", 6).work(client, Worker.named(name), holding -> {
                            Fence old = latest.put(holding.partition(), holding.fence());
                            if (old != null) {
                                assertThat(holding.fence().number()).isGreaterThanOrEqualTo(old.number());
                                other.raw()
                                        .multi(old.checks())
                                        .onErrorComplete()
                                        .subscribe(accepted -> stale.add(old));
                            }
                            return Mono.never();
                        }));
            }
            ensemble.troubleFor(Duration.ofSeconds(15));
            ensemble.runFor(Duration.ofSeconds(15));

            assertThat(stale).isEmpty();
            assertThat(latest.values()).hasSize(6).allMatch(fence -> isAccepted(ensemble, fence));
            awaitGrants(ensemble, 6);
        });
    }
}
