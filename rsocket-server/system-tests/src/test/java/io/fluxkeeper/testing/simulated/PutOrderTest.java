package io.fluxkeeper.testing.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ZnodeHandle;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Stat;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A put keeps its place among the client's calls. */
@Tag("slow")
class PutOrderTest {

    @Test
    void putsOnANewPathApplyInOrder() {
        Simulation.peers(3).seeds(10).run(ensemble -> {
            SimulatedProcess process = ensemble.start("a", client -> Mono.never());
            for (String path : List.of("/a/b/c", "/d/e/f")) {
                ZnodeHandle znode = process.client().at(path);
                List<Integer> versions = ensemble.await(Flux.range(1, 5)
                        .delayElements(Duration.ofMillis(1))
                        .doOnNext(value -> {
                            if (value == ensemble.seed()) {
                                process.breakConnections();
                            }
                        })
                        .flatMapSequential(znode::put)
                        .map(Stat::version)
                        .collectList());

                assertThat(versions).containsExactly(0, 1, 2, 3, 4);
                assertThat(ensemble.await(znode.text())).isEqualTo("5");
            }
        });
    }

    @Test
    void laterCallsSeeThePut() {
        Simulation.peers(3).seeds(2).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            for (int size : List.of(1, 1_000_000)) {
                ZnodeHandle top = client.at("/" + size);
                byte[] data = new byte[size];
                ZnodeHandle twice = top.child("twice");
                assertThat(second(ensemble, twice.put(data).and(twice.set("x")), twice.text()))
                        .isEqualTo("x");
                assertThat(second(
                                ensemble,
                                top.child("a").put(data),
                                top.child("a").delete()))
                        .isTrue();
                assertThat(second(
                                        ensemble,
                                        top.child("b").put(data),
                                        top.child("b").set("x"))
                                .version())
                        .isOne();
                assertThat(second(
                                        ensemble,
                                        top.child("c").put(data),
                                        top.child("c").get())
                                .data())
                        .hasSize(size);
                assertThat(second(
                                ensemble,
                                top.child("d").put(data),
                                top.child("d").child("e").create("x")))
                        .isNotNull();
            }
            Setting<Integer> setting = Setting.of("/s/t", Integer.class);
            assertThat(second(ensemble, setting.set(client, 7), setting.get(client)))
                    .isEqualTo(7);

            second(ensemble, client.at("/last/one").put("x"), client.close());
            assertThat(ensemble.await(ensemble.client().at("/last/one").text())).isEqualTo("x");
        });
    }

    /** Starts both calls at once, and returns the result of the second. */
    private static <T> T second(SimulatedEnsemble ensemble, Mono<?> first, Mono<T> second) {
        return ensemble.await(Flux.merge(first.then(Mono.<T>empty()), second).singleOrEmpty());
    }

    @Test
    void aPutIsOneTransactionAndPutsArePipelined() {
        Simulation.peers(3).seed(1).run(ensemble -> {
            ensemble.runFor(Duration.ofSeconds(1));
            FluxkeeperClient client = ensemble.client();
            ensemble.await(client.at("/first").put("x"));
            Zxid before = client.lastSeen();
            assertThat(ensemble.await(client.at("/a/b/c").put("x")).czxid()).isEqualTo(before.next());

            Flux<ZnodeHandle> znodes = Flux.range(100, 200).map(i -> client.at("/many/" + i));
            long together = ensemble.await(
                            znodes.flatMap(znode -> znode.put("x")).count().elapsed())
                    .getT1();
            long oneByOne = ensemble.await(
                            znodes.concatMap(znode -> znode.put("x")).count().elapsed())
                    .getT1();
            assertThat(together).isLessThan(oneByOne / 5);
        });
    }

    @Test
    void aPutNeedsOnlyThePermissionToWrite() {
        Simulation.peers(1).seeds(5).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            ZnodeHandle znode = client.at("/a");
            ensemble.runFor(Duration.ofSeconds(1));
            ensemble.await(znode.put(0).then(znode.setAcl(List.of(new Acl(Acl.WRITE | Acl.ADMIN, Identity.ANYONE)))));

            assertThat(ensemble.await(Flux.mergeSequential(znode.put(1), znode.put(2), znode.set(3), znode.put(4))
                            .map(Stat::version)
                            .collectList()))
                    .containsExactly(1, 2, 3, 4);

            ensemble.await(znode.setAcl(List.of(new Acl(Acl.READ, Identity.ANYONE))));
            assertThatThrownBy(() -> ensemble.await(znode.put(5)))
                    .hasMessage(ensemble.await(znode.set(5).materialize())
                            .getThrowable()
                            .getMessage());
        });
    }

    @Test
    void aDeletedRootIsRecreatedInOrder() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            FluxkeeperClient client = ensemble.start("a", options -> options.root("/r/s"), own -> Mono.never())
                    .client();
            ZnodeHandle root = client.at("/");
            for (Mono<?> write : List.of(root.put("x"), root.create("x"))) {
                ensemble.await(root.delete().then(client.withoutRoot().at("/r").delete()));
                assertThat(second(ensemble, write, root.text())).isEqualTo("x");
            }
            assertThat(ensemble.await(client.withoutRoot().at("/").put("x")).version())
                    .isOne();
        });
    }

    @Test
    void aCancelledPutDoesNotBlockLaterCalls() {
        Simulation.peers(3).seeds(20).run(ensemble -> {
            FluxkeeperClient client = ensemble.client();
            Mono<Stat> cancelled = client.at("/a/b/c").put("x").take(Duration.ofMillis(ensemble.seed() - 1));
            assertThat(second(ensemble, cancelled, client.at("/d").put("x"))).isNotNull();
        });
    }

    @Test
    void aReadFollowsPutsThatExceedTheWindow() {
        Simulation.peers(1).seed(1).run(ensemble -> {
            ZnodeHandle znode = ensemble.client().at("/a");
            ensemble.await(znode.put(0));
            assertThat(second(
                            ensemble,
                            Flux.range(1, 5_000).flatMap(znode::put, 5_000).then(),
                            znode.text()))
                    .isEqualTo("5000");
        });
    }
}
