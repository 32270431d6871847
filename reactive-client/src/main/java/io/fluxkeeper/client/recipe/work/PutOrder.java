package io.fluxkeeper.client.recipe.work;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.support.Fallback;
import io.fluxkeeper.client.recipe.support.SerialExecutor;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Keeps a client's puts in subscription order when they need the {@link Fallback}, whose reads overlap. Every put takes a
 * ticket, because it learns only from its rejection that it needs the fallback. Bounded by the client's pending calls. Thread-safe.
 */
final class PutOrder {
    private final SerialExecutor executor = new SerialExecutor();
    private final Set<Ticket> open = new LinkedHashSet<>();

    private PutOrder() {}

    static Ticket next(FluxkeeperClient client) {
        PutOrder order = ClientInternals.attachment(client, PutOrder.class, PutOrder::new);
        Ticket ticket = order.new Ticket();
        order.executor.execute(() -> order.open.add(ticket));
        return ticket;
    }

    private void wakeFirst() {
        MonoSink<Void> first = open.isEmpty() ? null : open.iterator().next().waiting;
        if (first != null) {
            first.success();
        }
    }

    final class Ticket {
        private @Nullable MonoSink<Void> waiting;

        /** Completes when all earlier tickets are closed. */
        Mono<Void> turn() {
            return Mono.create(sink -> executor.execute(() -> {
                waiting = sink;
                wakeFirst();
            }));
        }

        /** Called when the put's last write has been submitted, or the put has ended. Idempotent. */
        void close() {
            executor.execute(() -> {
                open.remove(this);
                wakeFirst();
            });
        }
    }
}
