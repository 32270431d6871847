package io.fluxkeeper.client.recipe.queue;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.MultiBuilder;
import io.fluxkeeper.client.recipe.DoNotRetryException;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.client.recipe.work.Claim;
import io.fluxkeeper.client.recipe.work.ConsumerSpec;
import io.fluxkeeper.client.recipe.work.DeadLetters;
import io.fluxkeeper.client.recipe.work.FailingJobs;
import io.fluxkeeper.client.recipe.work.QueueConsumer;
import io.fluxkeeper.client.recipe.work.RetryRules;
import io.fluxkeeper.client.recipe.work.WorkQueue;
import io.fluxkeeper.client.support.FatalErrors;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.layout.QueueLayout;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A distributed queue of small values, with at-least-once delivery. An element is removed when its consumer has
 * finished with it; if the consumer dies first, another consumer gets it. Identified by its path. Immutable.
 *
 * <pre>{@code
 * SharedQueue<Mail> outbox = SharedQueue.of("/queues/outbox", Mail.class);
 * outbox.put(client, mail).subscribe();
 * outbox.process(client, 4, taken -> send(taken.value())).subscribe();
 * }</pre>
 */
public final class SharedQueue<T> {
    /** The default priority, used by {@link #put(FluxkeeperClient, Object)}. */
    public static final int USUAL_PRIORITY = RecipeOperation.Enqueue.USUAL_PRIORITY;

    private static final int PRIORITY_MAX = RecipeOperation.Enqueue.PRIORITY_MAX;
    private static final int CAPACITY = RecipeOperation.Enqueue.USUAL_CAPACITY;
    private static final RetryRules RULES = new RetryRules(5, RetryRules.USUAL_DELAY, null);
    private static final Duration DELAY_MAX = Duration.ofMillis(RecipeOperation.DELAY_MILLIS_MAX);

    private final QueueLayout layout;
    private final Type elements;
    private final int capacity;
    private final RetryRules rules;

    private SharedQueue(QueueLayout layout, Type elements, int capacity, RetryRules rules) {
        this.layout = layout;
        this.elements = elements;
        this.capacity = capacity;
        this.rules = rules;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static <T> SharedQueue<T> of(String path, Class<T> type) {
        return new SharedQueue<>(QueueLayout.of(ZnodePath.of(path)), type, CAPACITY, RULES);
    }

    /** As {@link #of(String, Class)}, for types such as {@code List<String>}. */
    public static <T> SharedQueue<T> of(String path, TypeReference<T> type) {
        return new SharedQueue<>(QueueLayout.of(ZnodePath.of(path)), type.getType(), CAPACITY, RULES);
    }

    /**
     * Sets the maximum number of elements, including failed ones; 10,000 by default.
     */
    public SharedQueue<T> capacity(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("queue capacity must be 1 or more, not " + most);
        }
        return new SharedQueue<>(layout, elements, most, rules);
    }

    /**
     * Sets how many times a consumer tries an element that is unparsable or whose work fails, before moving it to
     * {@link #deadLetters}; 5 by default. The delay between attempts grows from a second to a minute, and other elements are
     * consumed in the meantime. A full queue or quota costs no attempt, and a {@link DoNotRetryException} costs all.
     *
     * <p>When this many consumers in a row, but at least 3 and at most 17, have died while working on an element, it gets three more
     * starts apart from other jobs that have been through repeated crashes, and is then set aside.
     */
    public SharedQueue<T> attempts(int most) {
        if (most < 1) {
            throw new IllegalArgumentException(
                    "the number of attempts per queue element must be 1 or more, not " + most);
        }
        return new SharedQueue<>(
                layout, elements, capacity, new RetryRules(most, rules.firstDelay(), rules.timeLimit()));
    }

    /** Sets the delay after an element's first failure; a second by default. It doubles with each failure, up to a minute. */
    public SharedQueue<T> retryDelay(Duration first) {
        return new SharedQueue<>(
                layout,
                elements,
                capacity,
                new RetryRules(rules.attempts(), RetryRules.checkedDelay(first), rules.timeLimit()));
    }

    /** Cancels the work on an element after this time, which counts as a failed attempt. By default there is no limit. */
    public SharedQueue<T> timeLimit(Duration longest) {
        return new SharedQueue<>(
                layout,
                elements,
                capacity,
                new RetryRules(rules.attempts(), rules.firstDelay(), RetryRules.checkedTimeLimit(longest)));
    }

    /** Appends a value. Fails with {@link QueueFullException} if the queue is full. */
    public Mono<Void> put(FluxkeeperClient client, T value) {
        return put(client, value, USUAL_PRIORITY, Duration.ZERO);
    }

    /**
     * Adds a value with a priority and a delay.
     *
     * @param priority 0 to 999, lowest first
     * @param delay how long the element is withheld from consumers, by the leader's clock
     */
    public Mono<Void> put(FluxkeeperClient client, T value, int priority, Duration delay) {
        return Mono.defer(() -> WorkQueue.enqueue(
                client,
                enqueue(client, value, priority, delay),
                failed -> new QueueFullException(layout.path().value(), capacity, failed)));
    }

    /**
     * Adds a put to a transaction, and returns the builder. In {@link Delivery#onCommit}, this queues a job's successor exactly
     * once. A full queue makes that commit wait, and fails any other transaction with {@code QUOTA_EXCEEDED}.
     *
     * <pre>{@code order.onCommit(multi -> invoices.put(multi, invoice))}</pre>
     */
    public MultiBuilder put(MultiBuilder multi, T value) {
        return put(multi, value, USUAL_PRIORITY, Duration.ZERO);
    }

    /** Like {@link #put(MultiBuilder, Object)}, with a priority and a delay. */
    public MultiBuilder put(MultiBuilder multi, T value, int priority, Duration delay) {
        return multi.addFor(client -> enqueue(client, value, priority, delay));
    }

    private RecipeOperation.Enqueue enqueue(FluxkeeperClient client, T value, int priority, Duration delay) {
        if (priority < 0 || priority > PRIORITY_MAX) {
            throw new IllegalArgumentException(
                    "queue element priority must be 0.." + PRIORITY_MAX + ", not " + priority);
        }
        long delayMillis =
                delay.isNegative() ? 0 : delay.compareTo(DELAY_MAX) > 0 ? DELAY_MAX.toMillis() : delay.toMillis();
        return new RecipeOperation.Enqueue(layout.path(), codec(client).write(value), priority, delayMillis, capacity);
    }

    private TypedCodec<T> codec(FluxkeeperClient client) {
        return new TypedCodec<>(client.codec(), elements);
    }

    /** Lists the elements that have been set aside, in queue order. Each can be retried or discarded. */
    public Flux<DeadLetter<T>> deadLetters(FluxkeeperClient client) {
        DeadLetters letters = lettersOf(client);
        return letters.list().map(element -> new DeadLetter<>(letters, element, codec(client)));
    }

    /** Like {@link #deadLetters}, but with the raw data only. */
    public Flux<FailedElement> failed(FluxkeeperClient client) {
        return lettersOf(client).list();
    }

    /**
     * Requeues the elements that have failed so far with a fresh attempt count, and emits how many were requeued. Under a full quota,
     * it first deletes their reasons.
     */
    public Mono<Long> retryFailed(FluxkeeperClient client) {
        return lettersOf(client).requeueElements().count();
    }

    private DeadLetters lettersOf(FluxkeeperClient client) {
        return new DeadLetters(ClientInternals.forRecipe(client, layout.path()), layout);
    }

    /** Counts the elements, including those that are delayed or being consumed. */
    public Mono<Integer> size(FluxkeeperClient client) {
        return WorkQueue.size(client, layout);
    }

    /**
     * Consumes elements while subscribed, ordered by priority and then by arrival. When the work on an element completes, the
     * element is removed, and the work's results are then emitted. If the work fails or the element is unparsable, the failure
     * is logged and the element is retried later, preferably by another consumer ({@link #attempts}). If the work is
     * cancelled, for example because the session lease is about to run out, the element stays in the queue.
     *
     * @param concurrency the number of elements to process at a time
     * @param work runs on the client's event loop and must not block there; see {@link Work}
     */
    public <R> Flux<R> process(
            FluxkeeperClient client,
            int concurrency,
            Function<? super Delivery<T>, ? extends Publisher<? extends R>> work) {
        return run(client, concurrency, work, false);
    }

    /**
     * Like {@link #process(FluxkeeperClient, int, Function)}, for a consumer that has a name and can be drained. After
     * {@link Worker#drainWhen}, it takes no more elements, gives those back that do not finish within its
     * {@link Worker#grace(Duration)}, and completes. Its default concurrency is 8 times its weight.
     */
    public <R> Flux<R> process(
            FluxkeeperClient client,
            Worker worker,
            Function<? super Delivery<T>, ? extends Publisher<? extends R>> work) {
        return run(client, ConsumerSpec.ofQueue(layout, worker), worker.drain(), work, false);
    }

    /**
     * Like {@link #process}, but passes only the value, and a failure of the work also fails the returned stream. The stream
     * first lets the other running work finish. Without a {@link #timeLimit}, it waits at most five minutes for that. With
     * {@code onErrorContinue} downstream, the stream goes on instead, and the element is retried.
     */
    public <R> Flux<R> consume(
            FluxkeeperClient client, int concurrency, Function<? super T, ? extends Publisher<? extends R>> work) {
        return run(client, concurrency, delivery -> work.apply(delivery.value()), true);
    }

    private <R> Flux<R> run(
            FluxkeeperClient client,
            int concurrency,
            Function<? super Delivery<T>, ? extends Publisher<? extends R>> work,
            boolean failsWithWork) {
        if (concurrency < 1) {
            return Flux.error(
                    new IllegalArgumentException("queue consumer concurrency must be 1 or more, not " + concurrency));
        }
        return run(client, ConsumerSpec.ofQueue(layout, concurrency), Mono.never(), work, failsWithWork);
    }

    private <R> Flux<R> run(
            FluxkeeperClient client,
            ConsumerSpec spec,
            Publisher<?> drain,
            Function<? super Delivery<T>, ? extends Publisher<? extends R>> work,
            boolean failsWithWork) {
        if (client.sessionTimeout().isZero()) {
            return Flux.error(new IllegalArgumentException(
                    "a queue consumer needs a session, but this client was built withoutSession()"));
        }
        FailingJobs failing = new FailingJobs();
        return Flux.deferContextual(context -> {
            QueueConsumer consumer =
                    new QueueConsumer(ClientInternals.forRecipe(client, layout.path()), spec, rules, failing);
            consumer.drainWhen(drain);
            Flux<R> results = consumer.run(claim -> {
                AtomicReference<@Nullable Delivery<T>> parsed = new AtomicReference<>();
                return consumer.<R>attempt(
                        claim,
                        data -> {
                            Delivery<T> delivery = delivery(client, claim, data);
                            parsed.set(delivery);
                            return work.apply(delivery);
                        },
                        failure -> {
                            Delivery<T> delivery = parsed.get();
                            if (failsWithWork
                                    && delivery != null
                                    && !FatalErrors.isContinued(failure, delivery.value(), context)) {
                                consumer.failWhenIdle(failure);
                            }
                        });
            });
            return consumer.reportDropped(results);
        });
    }

    @SuppressWarnings("NullAway") // the value is null only if the producer has put null
    private Delivery<T> delivery(FluxkeeperClient client, Claim claim, byte @Nullable [] data) {
        try {
            return new Delivery<>(codec(client).read(data), claim.failures(), claim.fence(), null);
        } catch (IllegalArgumentException unreadable) {
            throw new IllegalArgumentException("the element " + unreadable.getMessage(), unreadable);
        }
    }
}
