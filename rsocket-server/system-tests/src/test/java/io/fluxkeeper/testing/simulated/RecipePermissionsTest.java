package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.LiveValue;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.member.Choice;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.Membership;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.member.ServicePicker;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Recipes need no permissions beyond their own paths, and report the permissions that they lack there. */
class RecipePermissionsTest {
    private static final Duration WAIT = Duration.ofSeconds(30);

    private static void deny(SimulatedEnsemble ensemble, FluxkeeperClient client, String path, int permissions) {
        ensemble.runFor(Duration.ofSeconds(1)); // a new ensemble serves shortly before it supports ACLs
        ensemble.await(client.at(path).setAcl(List.of(new Acl(Acl.ALL & ~permissions, Identity.ANYONE))));
    }

    @Test
    void aMemberLeavesBelowAnUnreadableRoot() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Membership member = ensemble.await(Group.of("/workers").join(client, "a", null));
            deny(ensemble, client, "/", Acl.READ);

            ensemble.await(member.leave(), WAIT);

            assertThat(ensemble.await(client.at("/workers/a").exists())).isFalse();
        });
    }

    @Test
    void aLockRequestWithAnUnknownOutcomeRecoversBelowAnUnreadableRoot() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.start(
                            "a",
                            options -> options.sessionTimeout(WAIT).requestTimeout(Duration.ofMillis(300)),
                            connected -> Mono.never())
                    .client();
            DistributedLock lock = DistributedLock.of("/locks/a");
            ensemble.await(lock.using(client, fence -> Mono.empty()).then());
            deny(ensemble, client, "/", Acl.READ);

            ensemble.pause(ensemble.leader(), Duration.ofSeconds(1));

            assertThat(ensemble.await(
                            lock.using(client, fence -> Mono.just("held")).last(), WAIT))
                    .isEqualTo("held");
        });
    }

    record Call(String name, String path, int denied, Function<FluxkeeperClient, Publisher<?>> start) {}

    static Stream<Call> calls() {
        Function<FluxkeeperClient, Publisher<?>> work =
                client -> Partitions.of("/r", 2).join(client, Worker.named("a"));
        return Stream.of(
                new Call("join", "/r", Acl.CREATE, client -> Group.of("/r").join(client, "a", null)),
                new Call(
                        "leave",
                        "/r",
                        Acl.DELETE,
                        client -> Group.of("/r").join(client, "a", null).flatMap(Membership::leave)),
                new Call(
                        "members",
                        "/r",
                        Acl.READ,
                        client -> Group.of("/r").members(client).next()),
                new Call(
                        "pick",
                        "/r/s",
                        Acl.READ,
                        client -> ServiceDirectory.of("/r")
                                .picker(client, "s", Choice.RANDOM)
                                .pick()),
                new Call("lock", "/r", Acl.CREATE, DistributedLock.of("/r")::acquire),
                new Call("barrier", "/r", Acl.CREATE, Barrier.of("/r", 2)::pass),
                new Call("open barrier", "/r/open", Acl.READ, Barrier.of("/r", 2)::pass),
                new Call("latch", "/r", Acl.READ, Latch.of("/r", 1)::opened),
                new Call("setting", "/r", Acl.READ, Setting.of("/r", Long.class)::values),
                new Call("partitions", "/r", Acl.CREATE, work),
                new Call("assigner", "/r/leader", Acl.CREATE, work),
                new Call("grants", "/r/grants", Acl.CREATE, work));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void aMissingPermissionIsReported(Call call) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at(call.path()).put(0));
            deny(ensemble, client, call.path(), call.denied());

            assertDenied(ensemble, call.start().apply(client));
        });
    }

    private static void assertDenied(SimulatedEnsemble ensemble, Publisher<?> call) {
        assertThatThrownBy(() -> ensemble.await(Flux.from(call).then(), WAIT))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("NO_AUTH");
    }

    @Test
    void aPathThatBecomesUnreadableIsReported() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            List<Acl> hidden = List.of(new Acl(Acl.WRITE, Identity.ANYONE));
            Mono<Long> later = Mono.delay(Duration.ofSeconds(1));
            ensemble.await(client.at("/a").put(0));

            assertDenied(
                    ensemble,
                    Latch.of("/a", 1)
                            .opened(client)
                            .and(later.then(client.at("/a").setAcl(hidden))));
            assertDenied(
                    ensemble,
                    Latch.of("/b", 1)
                            .opened(client)
                            .and(later.then(client.at("/b").create(0, spec -> spec.acl(hidden)))));
        });
    }

    @Test
    void liveValuesAndPickersRecoverOnceTheyMayRead() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ServiceDirectory services = ServiceDirectory.of("/");
            ensemble.await(
                    client.at("/a").put(1).then(services.register(client, ServiceInstance.of("a", "1", "host", 1))));
            deny(ensemble, client, "/a", Acl.READ);
            LiveValue<Integer> live = Setting.of("/a", Integer.class).live(client, 0);
            ServicePicker picker = services.picker(client, "a", Choice.RANDOM);
            assertDenied(ensemble, live.ready());
            assertDenied(ensemble, picker.pick());

            deny(ensemble, client, "/a", 0);
            ensemble.runFor(WAIT);

            assertThat(ensemble.await(live.ready()).get()).isOne();
            assertThat(ensemble.await(picker.pick()).id()).isEqualTo("1");
        });
    }
}
