package io.fluxkeeper.testing.simulated;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.ClientClosedException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.FluxkeeperClientBuilder;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.ZnodeCache;
import io.fluxkeeper.client.recipe.config.LiveValue;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.member.Choice;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.member.ServicePicker;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A local copy never answers with a value that it is not keeping current. */
class LocalCopiesTest {
    private static final List<Acl> UNREADABLE = List.of(new Acl(Acl.ALL & ~Acl.READ, Identity.ANYONE));

    /** A process whose client has the builder's defaults, with copies of {@code /a}. */
    private static final class Copies {
        final SimulatedProcess process;
        final List<Optional<Integer>> watched = new ArrayList<>();
        FluxkeeperClient client;
        ZnodeCache cache;
        LiveValue<Integer> live;
        Collection<ZnodeCache.Cached> view;

        Copies(SimulatedEnsemble ensemble, UnaryOperator<FluxkeeperClientBuilder> options) {
            process = ensemble.start("reader", _ -> {
                client = options.apply(FluxkeeperClient.builder().addresses(ensemble.addresses()))
                        .start();
                cache = client.cache(ObserveSpec.subtree("/a").includingData());
                live = Setting.of("/a", Integer.class).live(client, 0);
                return client.at("/a")
                        .as(Integer.class)
                        .values()
                        .doOnNext(watched::add)
                        .onErrorComplete()
                        .then(Mono.never());
            });
            ensemble.runUntil(() -> !watched.isEmpty());
            ensemble.await(cache.ready().and(live.ready()));
            view = cache.znodes().values();
        }

        void assertAnswer(int value) {
            assertThat(live.get()).isEqualTo(value);
            assertThat(cache.get("/a").text()).isEqualTo(String.valueOf(value));
        }

        void assertFail(String... causeAndRemedy) {
            for (ThrowingCallable read : List.<ThrowingCallable>of(
                    live::get, () -> cache.get("/a"), cache::znodes, () -> view.forEach(_ -> {}))) {
                assertThatIllegalStateException().isThrownBy(read).withMessageContainingAll(causeAndRemedy);
            }
        }
    }

    private static void simulate(BiConsumer<SimulatedEnsemble, FluxkeeperClient> scenario) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient writer = ensemble.client();
            ensemble.await(writer.at("/a").put(1));
            ensemble.runFor(ofSeconds(1)); // a new ensemble serves shortly before it supports ACLs
            scenario.accept(ensemble, writer);
        });
    }

    private static void expire(SimulatedEnsemble ensemble, Copies copies, FluxkeeperClient writer) {
        copies.process.pause(ofSeconds(15));
        ensemble.runFor(ofSeconds(14));
        ensemble.await(writer.at("/a").put(2));
        ensemble.runFor(ofSeconds(10));
    }

    @Test
    void byDefaultWatchesAndCopiesOutlastTheSession() {
        simulate((ensemble, writer) -> {
            Copies copies = new Copies(ensemble, defaults -> defaults);

            expire(ensemble, copies, writer);

            assertThat(copies.watched).containsExactly(Optional.of(1), Optional.of(2));
            copies.assertAnswer(2);
        });
    }

    @Test
    void copiesEndWithASingleSession() {
        simulate((ensemble, writer) -> {
            Copies copies = new Copies(ensemble, FluxkeeperClientBuilder::singleSession);

            expire(ensemble, copies, writer);

            copies.assertFail("/a", "has expired", "without singleSession()");
        });
    }

    @Test
    void copiesEndWithTheirClient() {
        simulate((ensemble, _) -> {
            Copies copies = new Copies(ensemble, defaults -> defaults);

            ensemble.await(copies.client.close());

            copies.assertFail("the client is closed", "with an open client");
            assertThatThrownBy(() -> ensemble.await(copies.cache.ready())).isInstanceOf(ClientClosedException.class);
        });
    }

    @Test
    void closedCopiesFail() {
        simulate((ensemble, _) -> {
            Copies copies = new Copies(ensemble, defaults -> defaults);

            copies.cache.close();
            copies.live.close();

            copies.assertFail("/a is closed");
        });
    }

    @Test
    void copiesAnswerDuringAnOutage() {
        simulate((ensemble, _) -> {
            Copies copies = new Copies(ensemble, defaults -> defaults);

            copies.process.cutOff();
            ensemble.runFor(ofSeconds(30));

            copies.assertAnswer(1);
        });
    }

    private record Range(int low, int high) {}

    @Test
    void aChildThatBecomesUnreadableIsNoAbsentField() {
        simulate((ensemble, client) -> {
            ensemble.await(
                    client.at("/range/low").put(1).then(client.at("/range/high").put(100)));
            List<Range> seen = new ArrayList<>();
            List<String> reported = new ArrayList<>();
            Setting.of("/range", Range.class)
                    .whenInvalid(invalid -> reported.add(invalid.getMessage()))
                    .treeValues(client)
                    .subscribe(seen::add);
            ensemble.runUntil(() -> !seen.isEmpty());

            ensemble.await(client.at("/range/high").setAcl(UNREADABLE));
            ensemble.runUntil(() -> !reported.isEmpty());
            ensemble.await(client.at("/range/low").delete());
            ensemble.await(client.at("/range/high").setAcl(List.of(Acl.OPEN)));
            ensemble.runUntil(() -> seen.size() > 1);

            assertThat(reported.getFirst()).contains("/range/high", "READ");
            assertThat(seen).containsExactly(new Range(1, 100), new Range(0, 100));
        });
    }

    @Test
    void aFieldThatIsUnreadableFromTheStartOrForAMomentIsNeverZero() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/range/low")
                    .put(1)
                    .then(client.at("/range/high").put(100))
                    .then(client.at("/range/other").put(0)));
            ensemble.await(client.at("/range/high")
                    .setAcl(UNREADABLE)
                    .and(client.at("/range/other").setAcl(UNREADABLE)));
            List<Range> seen = new ArrayList<>();
            List<String> reported = new ArrayList<>();
            Setting.of("/range", Range.class)
                    .whenInvalid(invalid -> reported.add(invalid.getMessage()))
                    .treeValues(client)
                    .subscribe(seen::add);
            ensemble.runUntil(() -> !reported.isEmpty() || !seen.isEmpty());
            ensemble.await(client.at("/range/high").setAcl(List.of(Acl.OPEN)));
            ensemble.runUntil(() -> !seen.isEmpty());

            ensemble.await(client.at("/range/high")
                    .setAcl(UNREADABLE)
                    .and(client.at("/range/high").setAcl(List.of(Acl.OPEN))));
            ensemble.await(client.at("/range/low").set(2));
            ensemble.runUntil(() -> seen.getLast().low() == 2);

            assertThat(seen).containsOnly(new Range(1, 100), new Range(2, 100));
        });
    }

    @Test
    void aFieldThatIsCreatedUnreadableIsNoAbsentField() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/range/low").put(1));
            List<Range> seen = new ArrayList<>();
            List<String> reported = new ArrayList<>();
            Setting.of("/range", Range.class)
                    .whenInvalid(invalid -> reported.add(invalid.getMessage()))
                    .treeValues(client)
                    .subscribe(seen::add);
            ensemble.runUntil(() -> !seen.isEmpty());

            ensemble.await(client.at("/range/high").create(100, spec -> spec.acl(UNREADABLE)));
            ensemble.await(client.at("/range/low").set(2));
            ensemble.runUntil(() -> !reported.isEmpty() || seen.size() > 1);

            assertThat(seen).containsExactly(new Range(1, 0));
        });
    }

    @Test
    void aCacheFailsBeforeItIsReady() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/a/b").put(5));
            ZnodeCache cache = client.cache(ObserveSpec.subtree("/a"));
            LiveValue<Integer> live = Setting.of("/a", Integer.class).live(client, 0);
            List<Integer> sizes = new ArrayList<>();
            cache.changes().subscribe(_ -> sizes.add(cache.znodes().size()));

            assertThatIllegalStateException().isThrownBy(() -> cache.get("/a")).withMessageContaining("ready()");
            assertThat(live.get()).as("the initial value").isZero();

            ensemble.await(cache.ready().and(live.ready()));
            assertThat(live.get()).isOne();
            assertThat(sizes)
                    .as("a listener can read the cache from its first change on")
                    .containsExactly(2, 2);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void copiesFailWhileAnAclHidesTheirZnode(boolean withChild) {
        simulate((ensemble, writer) -> {
            if (withChild) { // the service then sends a reset instead of a deletion
                ensemble.await(writer.at("/a/b").put(5));
            }
            Copies copies = new Copies(ensemble, defaults -> defaults);
            CompletableFuture<ZnodeCache.Change> change =
                    copies.cache.changes().next().toFuture();

            ensemble.await(
                    writer.at("/a").setAcl(UNREADABLE).then(writer.at("/a").set(2)));
            ensemble.runFor(ofSeconds(60));

            copies.assertFail("NO_AUTH", "grants READ");
            assertThat(change.exceptionNow()).isInstanceOf(RefusedException.class);

            ensemble.await(writer.at("/a").setAcl(List.of(Acl.OPEN)));
            ensemble.runFor(ofSeconds(11));
            copies.assertAnswer(2);
        });
    }

    @Test
    void aNewCacheTellsAnUnreadableZnodeFromAMissingOne() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/a").setAcl(UNREADABLE));

            assertThatThrownBy(() ->
                            ensemble.await(client.cache(ObserveSpec.znode("/a")).ready()))
                    .isInstanceOf(RefusedException.class);
            assertThat(ensemble.await(client.cache(ObserveSpec.znode("/b")).ready())
                            .get("/b"))
                    .isNull();
        });
    }

    @Test
    void aCacheRejectsPathsThatItDoesNotCover() {
        simulate((ensemble, client) -> {
            ZnodeCache cache = ensemble.await(
                    client.cache(ObserveSpec.subtree("/a").downTo(1)).ready());

            assertThat(cache.get("/a/b")).isNull();
            for (String path : List.of("/", "/ab", "/a/b/c")) {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> cache.get(path))
                        .withMessageContaining("does not cover");
            }
        });
    }

    @Test
    void aSnapshotStaysReadable() {
        simulate((ensemble, client) -> {
            ZnodeCache snapshot = ensemble.await(
                    client.cache(ObserveSpec.znode("/a").untilExact()).ready());

            ensemble.await(client.close());

            assertThat(snapshot.znodes()).containsOnlyKeys(ZnodePath.of("/a"));
        });
    }

    @Test
    void aPickerEndsWhenItIsDisposedOrItsClientCloses() {
        simulate((ensemble, writer) -> {
            ServiceDirectory services = ServiceDirectory.of("/services");
            ensemble.await(services.register(writer, ServiceInstance.of("web", "1", "host", 80)));
            FluxkeeperClient client = ensemble.client();
            ServicePicker disposed = services.picker(client, "web", Choice.RANDOM);
            ServicePicker orphaned = services.picker(client, "web", Choice.RANDOM);
            ensemble.await(disposed.pick().and(orphaned.pick()));

            disposed.dispose();
            assertThatIllegalStateException()
                    .isThrownBy(() -> ensemble.await(disposed.pick()))
                    .withMessageContaining("disposed");

            ensemble.await(client.close());
            assertThatThrownBy(() -> ensemble.await(orphaned.pick())).isInstanceOf(ClientClosedException.class);
        });
    }
}
