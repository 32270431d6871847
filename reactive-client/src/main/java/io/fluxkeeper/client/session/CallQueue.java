package io.fluxkeeper.client.session;

import io.fluxkeeper.client.TooBusyException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.CoreSubscriber;

/**
 * Hands calls from any thread to the client's event loop, in order. The loop is woken once per batch of calls.
 * {@link PendingCalls} bounds the queue.
 */
final class CallQueue {
    private static final Logger LOG = LoggerFactory.getLogger(CallQueue.class);

    private final Executor loop;
    private final Consumer<ClientCall<?>> receiver;
    private final Queue<ClientCall<?>> arrived = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unhandled = new AtomicInteger();

    /** @param receiver receives each call on the event loop */
    CallQueue(Executor loop, Consumer<ClientCall<?>> receiver) {
        this.loop = loop;
        this.receiver = receiver;
    }

    /**
     * Queues a call. Thread-safe.
     *
     * @param pending counts the pending calls; if their limit is reached, this call fails immediately
     */
    void submit(ClientCall<?> operation, CoreSubscriber<?> actual, PendingCalls pending) {
        actual.onSubscribe(operation);
        if (!pending.add()) {
            operation.fail(new TooBusyException(
                    null, pending.max() + " calls are pending, which is this client's limit; slow down and retry"));
            return;
        }
        operation.slot = pending;
        arrived.add(operation);
        if (unhandled.getAndIncrement() == 0) {
            loop.execute(this::drain);
        }
    }

    private void drain() {
        int handled = unhandled.get();
        do {
            for (int i = 0; i < handled; i++) {
                ClientCall<?> operation = arrived.poll();
                if (operation != null) {
                    handle(operation);
                }
            }
            handled = unhandled.addAndGet(-handled);
        } while (handled != 0);
    }

    /** Passes a call to the receiver. An exception fails only that call, so that later calls are still handled. */
    private void handle(ClientCall<?> operation) {
        try {
            receiver.accept(operation);
        } catch (RuntimeException | Error unexpected) {
            LOG.error("a {} request failed with an unexpected error in the client", operation.route, unexpected);
            operation.fail(unexpected);
        }
    }
}
