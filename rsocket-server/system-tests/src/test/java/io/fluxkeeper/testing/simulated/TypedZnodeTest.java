package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.Outcome;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TypedZnode;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

class TypedZnodeTest {
    record Limits(int requests, int connections) {}

    private static void withClient(BiConsumer<SimulatedEnsemble, FluxkeeperClient> scenario) {
        Simulation.peers(1).seed(1).run(ensemble -> scenario.accept(ensemble, ensemble.client()));
    }

    /** Requests one item at first. */
    private static final class Slow<T> extends BaseSubscriber<T> {
        final List<T> seen = new ArrayList<>();

        @Override
        protected void hookOnSubscribe(Subscription subscription) {
            request(1);
        }

        @Override
        protected void hookOnNext(T value) {
            seen.add(value);
        }
    }

    static Stream<Object> values() {
        return Stream.of(
                "hello",
                "",
                "null",
                "\"quoted\"",
                "{\"a\":1}",
                new byte[] {-1, 0},
                new byte[0],
                7,
                DayOfWeek.MONDAY,
                Duration.ofMinutes(5),
                new Limits(1, 2));
    }

    @ParameterizedTest
    @MethodSource("values")
    @SuppressWarnings("unchecked")
    <T> void readsWhatItAndASettingWrite(T value) {
        withClient((ensemble, client) -> {
            Class<T> type = (Class<T>) value.getClass();
            TypedZnode<T> parent = client.at("/p").as(type);
            TypedZnode<T> znode = parent.child("a");
            Setting<T> setting = Setting.of("/p/a", type);
            for (var write : List.of(
                    znode.update(value, now -> now),
                    znode.put(value),
                    setting.set(client, value),
                    znode.update(now -> now))) {
                ensemble.await(write);
                assertThat(ensemble.await(znode.get())).isEqualTo(value);
                assertThat(ensemble.await(setting.get(client))).isEqualTo(value);
                assertThat(ensemble.await(znode.values().next()).orElseThrow()).isEqualTo(value);
                assertThat(ensemble.await(parent.childValues().next()).get("a")).isEqualTo(value);
            }
        });
    }

    @Test
    void textIsStoredWithoutQuotesAndNullIsRejected() {
        withClient((ensemble, client) -> {
            TypedZnode<String> greeting = client.at("/greeting").as(String.class);
            ensemble.await(greeting.put("hello").then(greeting.update(text -> text + "!")));

            assertThat(ensemble.await(client.at("/greeting").text())).isEqualTo("hello!");
            assertThatThrownBy(() -> ensemble.await(greeting.put(null))).isInstanceOf(BadRequestException.class);
        });
    }

    @Test
    void concurrentUpdatesAreNotLostAndKeepUnknownFields() {
        withClient((ensemble, client) -> {
            TypedZnode<Integer> count = client.at("/a/count").as(Integer.class);
            assertThatThrownBy(() -> ensemble.await(count.update(now -> now + 1)))
                    .isInstanceOf(NoNodeException.class);
            ensemble.await(Flux.range(0, 20)
                    .flatMap(i -> count.update(0, now -> now + 1))
                    .then());
            assertThat(ensemble.await(count.get())).isEqualTo(20);

            ensemble.await(client.at("/limits").put("{\"requests\":1,\"connections\":2,\"burst\":3}"));
            ensemble.await(client.at("/limits").as(Limits.class).update(now -> new Limits(5, now.connections())));
            assertThat(ensemble.await(client.at("/limits").text())).contains("\"requests\":5", "\"burst\":3");
        });
    }

    @Test
    void valuesShowAbsenceSkipInvalidDataAndWaitForASlowSubscriber() {
        withClient((ensemble, client) -> {
            List<String> invalid = new ArrayList<>();
            TypedZnode<Integer> limit =
                    client.at("/limit").as(Integer.class).whenInvalid(why -> invalid.add(why.getMessage()));
            Slow<Optional<Integer>> slow = limit.values().subscribeWith(new Slow<>());
            ensemble.runUntil(() -> !slow.seen.isEmpty());

            ensemble.await(Flux.range(1, 600).flatMap(limit::put).then());
            ensemble.await(
                    client.at("/limit").put("many").then(client.at("/limit").delete()));
            assertThat(slow.seen).containsExactly(Optional.empty());
            slow.requestUnbounded();
            ensemble.runUntil(() -> slow.seen.size() == 602);

            assertThat(slow.seen.stream().map(value -> value.orElse(0)))
                    .containsExactlyElementsOf(
                            IntStream.rangeClosed(0, 601).mapToObj(i -> i % 601).toList());
            assertThat(invalid).singleElement().asString().startsWith("/limit: ");
        });
    }

    @Test
    void valuesFailOnInvalidDataAtTheStartAndDoNotShowAHiddenZnodeAsAbsent() {
        withClient((ensemble, client) -> {
            TypedZnode<Integer> limit = client.at("/limit").as(Integer.class);
            ensemble.await(client.at("/limit").put("many"));
            assertThatThrownBy(() -> ensemble.await(limit.values().next()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("/limit: ");

            ensemble.await(limit.put(1));
            List<Object> seen = new ArrayList<>();
            limit.values().subscribe(seen::add, failure -> seen.add(failure.getClass()));
            ensemble.runUntil(() -> !seen.isEmpty());
            ensemble.await(client.at("/limit").setAcl(List.of(new Acl(Acl.ALL & ~Acl.READ, Identity.ANYONE))));

            ensemble.runUntil(() -> seen.size() > 1);
            assertThat(seen).containsExactly(Optional.of(1), RefusedException.class);
        });
    }

    @Test
    void anInvalidChildIsReportedOnceAndStopsNoOther() {
        withClient((ensemble, client) -> {
            List<String> invalid = new ArrayList<>();
            List<Map<String, Boolean>> seen = new ArrayList<>();
            client.at("/app/flags")
                    .as(Boolean.class)
                    .whenInvalid(why -> invalid.add(why.getMessage().split(":", -1)[0]))
                    .childValues()
                    .subscribe(seen::add);
            ensemble.runUntil(() -> !seen.isEmpty());

            changeFlags(ensemble, client);

            ensemble.runUntil(() -> seen.size() == 3);
            assertThat(seen)
                    .containsExactly(Map.of(), Map.of("beta", true, "kill", false), Map.of("beta", true, "kill", true));
            assertThat(invalid).containsExactly("/app/flags/new", "/app/flags/beta");
        });
    }

    @Test
    void anInvalidEntryOfASettingsMapStopsNoOther() {
        record Application(Map<String, Boolean> flags) {
            Application {
                Objects.requireNonNull(flags.get("kill"), "there must be a kill switch");
            }
        }
        withClient((ensemble, client) -> {
            List<String> invalid = new ArrayList<>();
            List<Map<String, Boolean>> maps = new ArrayList<>();
            List<Application> nested = new ArrayList<>();
            List<Map<String, Map<String, Boolean>>> groups = new ArrayList<>();
            ensemble.await(client.at("/app/flags")
                    .put("owned by team A")
                    .then(client.at("/app/flags/kill").put(false)));
            Setting.of("/app", new TypeReference<Map<String, Map<String, Boolean>>>() {})
                    .treeValues(client)
                    .subscribe(groups::add);
            Setting.of("/app/flags", new TypeReference<Map<String, Boolean>>() {})
                    .whenInvalid(why -> invalid.add(why.getMessage()))
                    .treeValues(client)
                    .subscribe(maps::add);
            Setting.of("/app", Application.class).treeValues(client).subscribe(nested::add);
            ensemble.runUntil(() -> !maps.isEmpty() && !nested.isEmpty());

            changeFlags(ensemble, client);

            Map<String, Boolean> killed = Map.of("beta", true, "kill", true);
            ensemble.runUntil(() -> maps.contains(killed)
                    && nested.contains(new Application(killed))
                    && groups.contains(Map.of("flags", killed)));
            assertThat(invalid)
                    .anyMatch(why -> why.contains("/app/flags/new"))
                    .anyMatch(why -> why.contains("/app/flags/beta"));
        });
    }

    @Test
    void aChildWhoseNameIsNoKeyDoesNotFreezeAMap() {
        withClient((ensemble, client) -> {
            List<Map<Integer, Map<String, Boolean>>> maps = new ArrayList<>();
            ensemble.await(client.at("/shards/1/open").put(false));
            Setting.of("/shards", new TypeReference<Map<Integer, Map<String, Boolean>>>() {})
                    .treeValues(client)
                    .subscribe(maps::add);
            ensemble.runUntil(() -> !maps.isEmpty());

            ensemble.await(client.at("/shards/all").put(true));
            ensemble.await(client.at("/shards/others/open").put(true));
            ensemble.await(client.at("/shards/1/open").put(true));

            ensemble.runUntil(() -> maps.contains(Map.of(1, Map.of("open", true))));
        });
    }

    private static void changeFlags(SimulatedEnsemble ensemble, FluxkeeperClient client) {
        ensemble.await(client.multi()
                .put("/app/flags/beta", true)
                .put("/app/flags/kill", false)
                .run());
        ensemble.await(client.at("/app/flags/new").create(null));
        ensemble.await(client.at("/app/flags/beta").put("perhaps"));
        ensemble.await(client.at("/app/flags/kill").put(true));
    }

    @Test
    void putInAMultiCreatesOrReplacesAndIsFenced() {
        withClient((ensemble, client) -> {
            ensemble.await(client.at("/old").put("before"));

            Outcome outcome = ensemble.await(DistributedLock.of("/lock")
                    .using(
                            client,
                            fence -> fence.run(
                                    multi -> multi.put("/old", "after").put("/a/b", new Limits(1, 2))))
                    .single());

            assertThat(List.of(outcome.stat(0).version(), outcome.stat(1).version()))
                    .containsExactly(1, 0);
            assertThat(ensemble.await(client.at("/old").text())).isEqualTo("after");
            assertThat(ensemble.await(client.at("/a/b").value(Limits.class))).isEqualTo(new Limits(1, 2));
            assertThatThrownBy(() -> ensemble.await(
                            client.multi().put("/c", 1).check("/missing", -1).run()))
                    .isInstanceOf(NoNodeException.class);
            assertThat(ensemble.await(client.at("/c").exists())).isFalse();
        });
    }
}
