package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.barrier.Barrier;
import io.fluxkeeper.client.recipe.barrier.Latch;
import io.fluxkeeper.client.recipe.queue.FailedElement;
import io.fluxkeeper.client.recipe.queue.QueueFullException;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Tag("slow")
class QueuesAndBarriersTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    @Test
    void dequeuesByPriorityThenFifoAndDelayedElementsWhenDue() {
        FluxkeeperClient client = fluxkeeper.client();
        SharedQueue<String> queue = SharedQueue.of("/queues/order", String.class);
        queue.put(client, "never", 2, Duration.ofDays(1)).block(SOON);
        queue.put(client, "a").block(SOON);
        queue.put(client, "b").block(SOON);
        queue.put(client, "urgent", 1, Duration.ZERO).block(SOON);
        long before = System.currentTimeMillis();
        queue.put(client, "late", 999, Duration.ofMillis(1_500)).block(SOON);
        assertThat(queue.size(client).block(SOON)).isEqualTo(5);

        assertThat(queue.consume(client, 1, Mono::just).take(4).collectList().block(SOON))
                .containsExactly("urgent", "a", "b", "late");
        assertThat(System.currentTimeMillis() - before).isGreaterThanOrEqualTo(1_400);
    }

    @Test
    void eachElementIsDoneOnceByOneOfManyConsumers() {
        FluxkeeperClient client = fluxkeeper.client();
        SharedQueue<Integer> queue = SharedQueue.of("/queues/many", Integer.class);
        List<Integer> done = new CopyOnWriteArrayList<>();
        List<Disposable> consumers = IntStream.range(0, 3)
                .mapToObj(i -> queue.consume(
                                fluxkeeper.client(),
                                2,
                                number -> Mono.delay(Duration.ofMillis(1)).thenReturn(number))
                        .subscribe(done::add))
                .toList();
        Flux.range(0, 60).flatMap(i -> queue.put(client, i), 10).blockLast(SOON);
        await().until(() -> queue.size(client).block(SOON) == 0);

        assertThat(done)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 60).boxed().toList());
        consumers.forEach(Disposable::dispose);
    }

    @Test
    void unfinishedElementIsRedeliveredToAnotherConsumer() {
        FluxkeeperClient client = fluxkeeper.client();
        SharedQueue<String> queue =
                SharedQueue.of("/queues/unfinished", String.class).capacity(2);
        queue.put(client, "one").block(SOON);
        queue.put(client, "two").block(SOON);
        assertThatThrownBy(() -> queue.put(client, "three").block(SOON))
                .isInstanceOf(QueueFullException.class)
                .hasMessage("the queue /queues/unfinished is full: it has 2 elements");

        FluxkeeperClient dies = fluxkeeper.client(Duration.ofSeconds(1));
        List<String> begun = new CopyOnWriteArrayList<>();
        Disposable stuck = queue.consume(dies, 1, value -> {
                    begun.add(value);
                    return Mono.never();
                })
                .subscribe();
        await().until(() -> begun.size() == 1);
        fluxkeeper.cutOff(dies);
        assertThat(queue.consume(client, 1, Mono::just).take(2).collectList().block(SOON))
                .containsExactlyInAnyOrder("one", "two");
        stuck.dispose();

        queue.put(client, "four").block(SOON);
        assertThatThrownBy(() -> queue.consume(client, 1, value -> Mono.error(new IllegalStateException("broken")))
                        .blockLast(SOON))
                .hasMessage("broken");
        assertThat(queue.consume(client, 1, Mono::just).blockFirst(SOON)).isEqualTo("four");
    }

    /** A bad element must not block the consumption of other elements. */
    @Test
    void failingElementIsRetriedAndFinallyDeadLettered() {
        FluxkeeperClient client = fluxkeeper.client();
        SharedQueue<Integer> queue =
                SharedQueue.of("/queues/failing", Integer.class).attempts(2).capacity(4);
        SharedQueue.of("/queues/failing", String.class).put(client, "no number").block(SOON);
        queue.put(client, 0).block(SOON);
        List<Integer> tries = new CopyOnWriteArrayList<>();
        List<Integer> done = new CopyOnWriteArrayList<>();
        Disposable consumer = queue.consume(client, 1, number -> {
                    tries.add(number);
                    return Mono.just(60 / number);
                })
                .retry()
                .subscribe(done::add);
        queue.put(client, 1).block(SOON);
        queue.put(client, 2).block(SOON);
        await().until(() -> done.equals(List.of(60, 30)));
        await().until(() -> queue.failed(client).count().block(SOON) == 2);
        assertThat(tries).containsExactlyInAnyOrder(0, 0, 1, 2);
        List<FailedElement> failed = queue.failed(client).collectList().block(SOON);
        assertThat(failed)
                .extracting(element -> new String(element.data(), UTF_8))
                .containsExactly("\"no number\"", "0");
        assertThat(failed.get(0).reason()).contains("is not a valid java.lang.Integer");
        assertThat(failed.get(1).reason()).isEqualTo("java.lang.ArithmeticException: / by zero");
        assertThat(queue.size(client).block(SOON)).isZero();
        consumer.dispose();

        queue.put(client, 3).block(SOON);
        queue.put(client, 4).block(SOON);
        assertThatThrownBy(() -> queue.put(client, 5).block(SOON))
                .hasMessage("the queue /queues/failing is full: it has 4 elements, 2 of which have failed");
        assertThat(queue.retryFailed(client).block(SOON)).isEqualTo(2);
        assertThat(queue.failed(client).count().block(SOON)).isZero();
        assertThat(SharedQueue.of("/queues/failing", Object.class)
                        .consume(client, 1, Mono::just)
                        .take(4)
                        .collectList()
                        .block(SOON))
                .containsExactly(3, 4, "no number", 0);
    }

    @Test
    void aBarrierLetsAllPassOnceAllAreThere() {
        Barrier barrier = Barrier.of("/barriers/start", 3);
        List<Integer> passed = new CopyOnWriteArrayList<>();
        FluxkeeperClient client = fluxkeeper.client();
        Disposable gone = barrier.pass(client).subscribe();
        barrier.pass(client).doOnSuccess(now -> passed.add(1)).subscribe();
        awaitChildren(client, "/barriers/start/waiting", 2);
        gone.dispose();
        awaitChildren(client, "/barriers/start/waiting", 1);
        barrier.pass(fluxkeeper.client()).doOnSuccess(now -> passed.add(2)).subscribe();
        awaitChildren(client, "/barriers/start/waiting", 2);
        Mono.delay(Duration.ofMillis(200)).block(SOON);
        assertThat(passed).isEmpty();

        barrier.pass(client).block(SOON);
        await().until(() -> passed.size() == 2);
        barrier.pass(client).block(SOON);
    }

    private static void awaitChildren(FluxkeeperClient client, String path, int count) {
        await().until(() -> client.raw()
                        .children(path)
                        .onErrorComplete()
                        .blockOptional(SOON)
                        .map(list -> list.names().size())
                        .orElse(0)
                == count);
    }

    @Test
    void aLatchOpensWhenItWasCountedDown() {
        FluxkeeperClient client = fluxkeeper.client();
        Latch latch = Latch.of("/latches/ready", 2);
        List<String> open = new CopyOnWriteArrayList<>();
        latch.opened(client).doOnSuccess(now -> open.add("open")).subscribe();
        assertThat(latch.countDown(client).block(SOON)).isEqualTo(1);
        assertThat(open).isEmpty();
        assertThat(latch.countDown(client).block(SOON)).isZero();
        latch.opened(fluxkeeper.client()).block(SOON);
        await().until(() -> open.size() == 1);
        assertThat(latch.countDown(client).block(SOON)).isZero();
    }
}
