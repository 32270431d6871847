package io.fluxkeeper.client.recipe.task;

import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.TransactionPacker;
import io.fluxkeeper.core.znode.CreateMode;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/** Groups the many small writes of a run into few transactions. Send each with {@code SplitWrites}. */
final class Batches {
    /** A multi needs room for a fence. */
    private static final int OPERATIONS_MAX = 800;

    /** Well below a peer's usual limit on requests. A larger item gets a transaction of its own. */
    private static final int BYTES_MAX = 48 << 10;

    private Batches() {}

    static <T> Flux<List<T>> of(Flux<T> items, Function<T, List<Operation>> operations) {
        return Flux.defer(() -> {
            TransactionPacker packer = new TransactionPacker(OPERATIONS_MAX, BYTES_MAX);
            return items.bufferUntil(item -> packer.add(operations.apply(item)), true);
        });
    }

    static Flux<List<Operation>> of(Flux<Operation> operations) {
        return of(operations, List::of);
    }

    static Operation create(String path, byte @Nullable [] data) {
        return new Operation.Create(path, data, CreateMode.PERSISTENT, null);
    }
}
