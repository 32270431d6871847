package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.member.ServiceDirectory;
import io.fluxkeeper.client.recipe.member.ServiceInstance;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Identity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a recipe creates is as closed as its path. */
class RecipeAclsTest {
    private static final Identity AUTHENTICATED = new Identity("auth", "");

    record Use(String name, Function<FluxkeeperClient, Publisher<?>> start) {}

    static Stream<Use> uses() {
        return Stream.of(
                new Use("lock", DistributedLock.of("/team/a/b")::acquire),
                new Use("permits", DistributedLock.of(LockSpec.permits("/team", 2, 3))::acquire),
                new Use("election", client -> Election.of("/team/a").lead(client, term -> Mono.never())),
                new Use(
                        "group",
                        client -> Group.of("/team").join(client, "a", null).flatMap(member -> member.update("new"))),
                new Use(
                        "services",
                        client ->
                                ServiceDirectory.of("/team").register(client, ServiceInstance.of("a", "1", "host", 1))),
                new Use("barrier", Barrier.of("/team", 1)::pass),
                new Use(
                        "latch",
                        client -> Latch.of("/team/a/b", 2).countDown(client).repeat(1)),
                new Use(
                        "set",
                        client -> Setting.of("/team/a/b", Long.class)
                                .set(client, 1L)
                                .repeat(1)),
                new Use(
                        "update",
                        client -> Setting.of("/team/a/b", Long.class)
                                .update(client, 1L, n -> n + 1)
                                .repeat(1)),
                new Use("queue", client -> SharedQueue.of("/team", String.class).put(client, "secret")),
                new Use("tasks", client -> {
                    Tasks<String, String> run = Tasks.of("/team", String.class, String.class);
                    return run.submit(client, List.of("secret"))
                            .then(run.work(client, Worker.named("a"), task -> Mono.just("result")));
                }));
    }

    /** Without ADMIN, the client cannot read the digest that it would have to copy. */
    private static FluxkeeperClient ownerOfTeam(SimulatedEnsemble ensemble, int permissions) {
        FluxkeeperClient anna = ensemble.start(
                        "anna", options -> options.authenticate("digest", "anna:secret"), connected -> Mono.never())
                .client();
        ensemble.runFor(Duration.ofSeconds(2));
        List<Acl> acl = List.of(new Acl(permissions, AUTHENTICATED));
        ensemble.await(anna.at("/team").create("", spec -> spec.acl(acl)));
        return anna;
    }

    @ParameterizedTest
    @MethodSource("uses")
    void aStrangerCanNeitherReadNorChangeAnyZnode(Use use) {
        assertClosed(use, Acl.READ | Acl.CREATE);
        assertClosed(use, Acl.READ | Acl.CREATE | Acl.DELETE);
    }

    @Test
    void creatingARecipeRevealsNoPasswordHashOfAnotherUser() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient anna = ownerOfTeam(ensemble, Acl.ALL);
            Identity bob = new Identity("digest", "bob:c2VjcmV0IGhhc2ggb2YgYm9iISE=");
            List<Acl> acl = List.of(new Acl(Acl.READ | Acl.CREATE, AUTHENTICATED), new Acl(Acl.ALL, bob));
            ensemble.await(anna.at("/shared").create("", spec -> spec.acl(acl)));

            ensemble.await(SharedQueue.of("/shared/queue", String.class).put(anna, "job"));

            assertThat(ensemble.await(anna.at("/shared")
                            .subtree()
                            .concatMap(znode -> anna.raw().acl(znode.path().value()))
                            .collectList()))
                    .hasSizeGreaterThan(2)
                    .allSatisfy(reply -> assertThat(reply.acl())
                            .extracting(Acl::identity)
                            .hasSize(2)
                            .doesNotContain(bob));
        });
    }

    private static void assertClosed(Use use, int permissions) {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient anna = ownerOfTeam(ensemble, permissions);
            FluxkeeperClient stranger = ensemble.client();
            CompletableFuture<Void> running =
                    Flux.from(use.start().apply(anna)).then().toFuture();
            ensemble.runFor(Duration.ofSeconds(1));

            assertThat(running).isNotCompletedExceptionally();
            assertThat(ensemble.await(anna.at("/team").subtree().collectList()))
                    .hasSizeGreaterThan(1)
                    .allSatisfy(znode -> {
                        ZnodeHandle handle = stranger.at(znode.path().value());
                        assertThatThrownBy(() -> ensemble.await(handle.get())).hasMessageContaining("NO_AUTH");
                        assertThatThrownBy(() -> ensemble.await(handle.set("x")))
                                .hasMessageContaining("NO_AUTH");
                    });
        });
    }

    @Test
    void aClosedLockPathGoesWithItsLastContenderAndFencedWritesInherit() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient anna = ownerOfTeam(ensemble, Acl.READ | Acl.CREATE | Acl.DELETE);
            ensemble.await(DistributedLock.of("/team/a/b")
                    .using(anna, fence -> fence.run(multi -> multi.create("/team/fenced", "x", CreateMode.PERSISTENT)))
                    .then());

            assertThat(ensemble.await(anna.at("/team").childNames().collectList()))
                    .containsExactly("fenced");
            FluxkeeperClient stranger = ensemble.client();
            assertThatThrownBy(() -> ensemble.await(stranger.at("/team/fenced").text()))
                    .hasMessageContaining("NO_AUTH");
        });
    }

    @Test
    void aBarrierNeedsOnlyReadAndCreate() {
        Jobs.simulate((ensemble, client) -> {
            List<Acl> acl = List.of(new Acl(Acl.READ | Acl.CREATE, Acl.OPEN.identity()));
            ensemble.await(client.at("/team")
                    .create("", spec -> spec.acl(acl))
                    .then(Barrier.of("/team", 1).pass(client)));
            assertThat(ensemble.await(client.at("/team/waiting").childNames().count()))
                    .isZero();
        });
    }

    @Test
    void partitionsMoveWithOnlyReadAndCreate() {
        Jobs.simulate((ensemble, client) -> {
            List<Acl> acl = List.of(new Acl(Acl.READ | Acl.CREATE, Acl.OPEN.identity()));
            ensemble.await(client.at("/team").create("", spec -> spec.acl(acl)));
            List<String> starts = new ArrayList<>();
            for (String name : List.of("a", "b")) {
                ensemble.start(
                        name,
                        own -> Partitions.of("/team", 2)
                                .work(
                                        own,
                                        Worker.named(name),
                                        held -> Mono.never().doFirst(() -> starts.add(name))));
                ensemble.runUntil(() -> starts.contains(name), Duration.ofSeconds(30));
            }
        });
    }
}
