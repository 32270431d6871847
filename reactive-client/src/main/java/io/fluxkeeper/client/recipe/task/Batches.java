package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Groups the many small writes of a run into few transactions. */
final class Batches {
    /** An item has at most two operations, and a multi needs room for a fence. */
    private static final int ITEMS_MAX = 400;

    /** Well below a peer's usual limit on requests. A larger item gets a transaction of its own. */
    private static final int BYTES_MAX = 48 << 10;

    private static final int OPERATION_BYTES = 32;

    private Batches() {}

    static <T> Flux<List<T>> of(Flux<T> items, Function<T, List<Operation>> operations) {
        return Flux.defer(() -> {
            AtomicInteger count = new AtomicInteger();
            AtomicInteger bytes = new AtomicInteger();
            return items.bufferUntil(
                            item -> {
                                int size = operations.apply(item).stream()
                                        .mapToInt(Batches::sizeOf)
                                        .sum();
                                boolean full = bytes.addAndGet(size) > BYTES_MAX || count.incrementAndGet() > ITEMS_MAX;
                                if (full) {
                                    bytes.set(size);
                                    count.set(1);
                                }
                                return full;
                            },
                            true)
                    .filter(batch -> !batch.isEmpty());
        });
    }

    static Flux<List<Operation>> of(Flux<Operation> operations) {
        return of(operations, List::of);
    }

    static Operation create(String path, byte @Nullable [] data) {
        return new Operation.Create(path, data, CreateMode.PERSISTENT, null);
    }

    private static int sizeOf(Operation operation) {
        byte[] data = operation instanceof Operation.Create create
                ? create.data()
                : operation instanceof Operation.SetData set ? set.data() : null;
        return OPERATION_BYTES + operation.target().length() + (data == null ? 0 : data.length);
    }
}
