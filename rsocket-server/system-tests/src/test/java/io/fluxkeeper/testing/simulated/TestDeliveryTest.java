package io.fluxkeeper.testing.simulated;

import static io.fluxkeeper.testing.simulated.Jobs.QUEUE;
import static io.fluxkeeper.testing.simulated.Jobs.fill;
import static io.fluxkeeper.testing.simulated.Jobs.simulate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import example.QueueExamples;
import io.fluxkeeper.client.Znode;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.queue.Delivery;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** The deliveries with which applications test their work. */
class TestDeliveryTest {
    @Test
    void needsNoClient() {
        Delivery<String> order = Delivery.of("a", 2);

        assertThat(QueueExamples.charge(order, Mono::just).block()).isEqualTo("a");
        assertThat(order.failures()).isEqualTo(2);
        assertThat(Delivery.of("a").failures()).isZero();
        assertThatIllegalStateException().isThrownBy(order::fence).withMessageContaining("Delivery.of");
        assertThatIllegalArgumentException().isThrownBy(() -> Delivery.of("a", -1));
    }

    @Test
    void theManualsRetriedChargeMakesOneInvoice() {
        simulate((ensemble, client) -> {
            AtomicInteger tries = new AtomicInteger();
            Delivery<String> order = Delivery.of("a");
            ensemble.await(client.at("/invoices").put(null));

            ensemble.await(QueueExamples.charge(
                            order,
                            value -> tries.incrementAndGet() < 3
                                    ? Mono.error(new IllegalStateException())
                                    : Mono.just("try " + tries))
                    .then(order.commitForTest(client)));

            assertThat(ensemble.await(
                            client.at("/invoices").children().map(Znode::text).collectList()))
                    .containsExactly("try 3");
            assertThatIllegalStateException().isThrownBy(() -> order.onCommit(multi -> multi));
        });
    }

    @Test
    void takesTheFenceOfALockAndCommitsWithoutWrites() {
        simulate((ensemble, client) -> {
            assertThat(ensemble.await(DistributedLock.of("/lock")
                            .using(
                                    client,
                                    fence ->
                                            Mono.just(Delivery.of("a", 0, fence).fence() == fence))
                            .single()))
                    .isTrue();
            ensemble.await(Delivery.of("a").commitForTest(client));
        });
    }

    @Test
    void aRealDeliveryIsCommittedOnlyByItsQueue() {
        simulate((ensemble, client) -> assertThat(ensemble.await(fill(client, 1)
                        .thenMany(QUEUE.process(
                                client,
                                1,
                                job -> job.commitForTest(client)
                                        .thenReturn(false)
                                        .onErrorReturn(IllegalStateException.class, true)))
                        .next()))
                .isTrue());
    }
}
