package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.WORKER;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.TypedZnode;
import io.fluxkeeper.client.recipe.config.Setting;
import io.fluxkeeper.client.recipe.member.Group;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.client.recipe.task.Tasks;
import java.math.BigInteger;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Every call that stores an object returns it equal, or refuses it. */
class StoredValuesTest {
    private static final ZonedDateTime BERLIN = ZonedDateTime.parse("2027-01-10T09:00+01:00[Europe/Berlin]");
    private static final BigInteger KEY = BigInteger.ONE.shiftLeft(4095);
    private static final Order GOOD = new Order(BERLIN, KEY, Optional.of("gift"), 5);
    private static final Order BAD = new Order(BERLIN, BigInteger.ONE, Optional.empty(), 5L);

    private static final SharedQueue<Order> QUEUE = SharedQueue.of("/queue", Order.class);
    private static final Tasks<Order, Order> RUN = Tasks.of("/run", Order.class, Order.class);

    record Order(ZonedDateTime due, BigInteger key, Optional<String> note, Object extra) {}

    record Count(int count) {}

    @Test
    void aValueComesBackEqual() {
        simulate((ensemble, client) -> {
            TypedZnode<Order> znode = client.at("/order").as(Order.class);

            assertThat(ensemble.await(znode.put(GOOD).then(znode.get()))).isEqualTo(GOOD);
            assertThat(ensemble.await(QUEUE.put(client, GOOD)
                            .then(QUEUE.consume(client, 1, Mono::just).next())))
                    .isEqualTo(GOOD);
            assertThat(ensemble.await(RUN.submit(client, List.of(GOOD))
                            .then(RUN.work(client, WORKER, task -> Mono.just(task.input())))
                            .then(RUN.results(client).single())))
                    .isEqualTo(GOOD);
        });
    }

    @Test
    void aValueThatWouldChangeIsNotWritten() {
        simulate((ensemble, client) -> {
            TypedZnode<Order> znode = client.at("/order").as(Order.class);
            List<Mono<?>> writes = List.of(
                    client.at("/order").put(BAD),
                    client.multi().put("/order", BAD).run(),
                    znode.put(BAD),
                    znode.update(GOOD, order -> BAD),
                    Setting.of("/order", Order.class).set(client, BAD),
                    Group.of("/order").join(client, "a", BAD),
                    QUEUE.put(client, BAD),
                    RUN.submit(client, List.of(GOOD, BAD)));

            assertThat(writes)
                    .allSatisfy(write -> assertThatThrownBy(() -> ensemble.await(write))
                            .hasMessageContaining(".extra is a java.lang.Long"));
            assertThat(ensemble.await(client.at("/order").exists())).isFalse();
            assertThat(ensemble.await(QUEUE.size(client))).isZero();
            ensemble.await(RUN.submit(client, List.of(GOOD)));
        });
    }

    /** An entity, which is equal to any other version of itself. */
    record Tenant(String id, int limit) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Tenant tenant && id.equals(tenant.id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }
    }

    @Test
    void aStreamShowsAChangeThatEqualsIgnores() {
        simulate((ensemble, client) -> {
            TypedZnode<Tenant> tenants = client.at("/tenants").as(Tenant.class);
            TypedZnode<Tenant> acme = tenants.child("acme");
            ensemble.await(acme.put(new Tenant("acme", 1)));
            List<Integer> limits = new ArrayList<>();
            Flux.merge(
                            acme.values().map(Optional::orElseThrow),
                            tenants.childValues().map(all -> all.get("acme")),
                            Setting.of("/tenants/acme", Tenant.class).values(client))
                    .subscribe(tenant -> limits.add(tenant.limit()));

            for (int limit : List.of(1, 2, 2)) {
                ensemble.await(acme.put(new Tenant("acme", limit)));
                ensemble.runFor(Duration.ofSeconds(1));
            }

            assertThat(limits).containsExactly(1, 1, 1, 2, 2, 2);
        });
    }

    @Test
    void anUpdateKeepsAnUnknownFieldWithALargeNumber() {
        simulate((ensemble, client) -> {
            ensemble.await(client.at("/order").put("{\"count\":1,\"key\":" + KEY + "}"));
            ensemble.await(client.at("/order").as(Count.class).update(now -> new Count(2)));

            assertThat(ensemble.await(client.at("/order").text())).isEqualTo("{\"count\":2,\"key\":" + KEY + "}");
        });
    }
}
