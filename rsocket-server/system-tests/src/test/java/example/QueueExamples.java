package example;

import io.fluxkeeper.client.FluxkeeperClient;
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
}
