package io.fluxkeeper.client.recipe.queue;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.recipe.DoNotRetryException;
import io.fluxkeeper.client.recipe.lock.Fence;
import io.fluxkeeper.client.recipe.work.CommitWrites;
import io.fluxkeeper.core.protocol.Operation;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** One attempt at an element of a {@link SharedQueue}. */
public final class Delivery<T> {
    private final T value;
    private final int failures;
    private final @Nullable Fence fence;

    /** Null if a queue has made this delivery, because its claim collects the writes. */
    private final @Nullable CommitWrites testWrites;

    Delivery(T value, int failures, @Nullable Fence fence, @Nullable CommitWrites testWrites) {
        this.value = value;
        this.failures = failures;
        this.fence = fence;
        this.testWrites = testWrites;
    }

    /** Creates a first attempt for a test, which needs neither a queue nor a client. */
    public static <T> Delivery<T> of(T value) {
        return of(value, 0, null);
    }

    /** Like {@link #of(Object)}, after this many failed attempts. */
    public static <T> Delivery<T> of(T value, int failures) {
        return of(value, failures, null);
    }

    /** Like {@link #of(Object, int)}, for work that uses {@link #fence}. The fence of any lock will do. */
    public static <T> Delivery<T> of(T value, int failures, @Nullable Fence fence) {
        if (failures < 0) {
            throw new IllegalArgumentException("the number of failures must be 0 or more, not " + failures);
        }
        return new Delivery<>(value, failures, fence, new CommitWrites("a test delivery"));
    }

    public T value() {
        return value;
    }

    /** The number of earlier failed attempts. */
    public int failures() {
        return failures;
    }

    /** Guards writes during the work: they are rejected once this attempt has ended or lost the element. */
    public Fence fence() {
        if (fence == null) {
            throw new IllegalStateException("this test delivery has no fence; pass one to Delivery.of");
        }
        return fence;
    }

    /**
     * Adds writes to the transaction that removes the element, so that they are applied exactly once. They are dropped if
     * the work fails or is cancelled. While a queue or a quota has no room for them, the commit waits. If the service rejects one
     * of them for another reason, the attempt counts as failed.
     *
     * <p>Call this method once per attempt, with all writes, and after any {@code retry} or {@code repeat}.
     *
     * @throws DoNotRetryException on a second call. Even if the work catches it, the work is cancelled, none of the writes is
     *     applied, and the job is set aside
     * @throws IllegalStateException if the work has already completed
     */
    public void onCommit(UnaryOperator<MultiBuilder> operations) {
        if (testWrites == null) {
            Fence.onCommit(fence(), operations);
        } else {
            testWrites.set(operations);
        }
    }

    /**
     * For a delivery from {@link #of(Object)}, applies the writes passed to {@link #onCommit} in one transaction, as a queue does when
     * the work completes. Fails with {@link IllegalStateException} for a queue's own delivery.
     */
    public Mono<Void> commitForTest(FluxkeeperClient client) {
        CommitWrites writes = testWrites;
        // The check stands for the removal of the element, because a transaction must not be empty.
        return writes == null
                ? Mono.error(new IllegalStateException("a queue commits its own deliveries when their work completes"))
                : Mono.defer(() -> writes.addTo(client.multi().check("/", Operation.ANY_VERSION))
                                .run())
                        .then();
    }
}
