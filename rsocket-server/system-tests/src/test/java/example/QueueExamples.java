package example;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.queue.Delivery;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An outbox that several processes fill and empty. */
public final class QueueExamples {
    private QueueExamples() {}

    /** Sends all mails in the outbox, four at a time. */
    public static Flux<String> sendAll(FluxkeeperClient client, Function<String, Mono<String>> send) {
        return SharedQueue.of("/queues/outbox", String.class).process(client, 4, mail -> send.apply(mail.value()));
    }

    /** Creates exactly one invoice for each order. */
    public static Flux<String> bill(FluxkeeperClient client) {
        return SharedQueue.of("/queues/orders", String.class).process(client, 4, order -> {
            order.onCommit(multi -> multi.create("/invoices/no-", order.value(), CreateMode.PERSISTENT_SEQUENTIAL));
            return Mono.just(order.value());
        });
    }

    /** Discards the dead letters that are no orders, and retries the others. */
    public static Flux<Boolean> tidy(FluxkeeperClient client, SharedQueue<String> orders) {
        return orders.deadLetters(client).concatMap(letter -> letter.isReadable() ? letter.retry() : letter.discard());
    }

    /** Creates one invoice, however often the charge is tried. */
    public static Mono<String> charge(Delivery<String> order, Function<String, Mono<String>> charge) {
        return Mono.defer(() -> charge.apply(order.value()))
                .retry(3)
                .doOnNext(receipt -> order.onCommit(
                        multi -> multi.create("/invoices/no-", receipt, CreateMode.PERSISTENT_SEQUENTIAL)));
    }
}
