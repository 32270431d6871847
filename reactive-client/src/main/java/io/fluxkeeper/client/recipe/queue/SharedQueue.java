package io.fluxkeeper.client.recipe.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.Work;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.support.TypedCodec;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.lang.reflect.Type;
import java.time.Duration;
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
 * outbox.consume(client, 4, taken -> send(taken)).subscribe();
 * }</pre>
 */
public final class SharedQueue<T> {
    /** The default priority, used by {@link #put(FluxkeeperClient, Object)}. */
    public static final int USUAL_PRIORITY = 500;

    private static final int PRIORITY_MAX = 999;
    private static final int CAPACITY = 10_000;
    private static final int ATTEMPTS = 5;
    private static final int READS_AT_ONCE = 16;

    private final QueueLayout layout;
    private final Type elements;
    private final int capacity;
    private final int attempts;

    private SharedQueue(QueueLayout layout, Type elements, int capacity, int attempts) {
        this.layout = layout;
        this.elements = elements;
        this.capacity = capacity;
        this.attempts = attempts;
    }

    /** @throws IllegalArgumentException if the path is invalid */
    public static <T> SharedQueue<T> of(String path, Class<T> type) {
        return new SharedQueue<>(new QueueLayout(ZnodePath.of(path)), type, CAPACITY, ATTEMPTS);
    }

    /** As {@link #of(String, Class)}, for types such as {@code List<String>}. */
    public static <T> SharedQueue<T> of(String path, TypeReference<T> type) {
        return new SharedQueue<>(new QueueLayout(ZnodePath.of(path)), type.getType(), CAPACITY, ATTEMPTS);
    }

    /**
     * Sets the maximum number of elements, including failed ones; 10,000 by default. The limit is not strict: each
     * concurrent put may exceed it by one element.
     */
    public SharedQueue<T> capacity(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("queue capacity must be 1 or more, not " + most);
        }
        return new SharedQueue<>(layout, elements, most, attempts);
    }

    /**
     * Sets how many times {@link #consume} tries an element that is unparsable or whose work fails, before moving it to
     * {@link #failed}; 5 by default. The delay between attempts grows from a second to a minute, and other elements are
     * consumed in the meantime.
     */
    public SharedQueue<T> attempts(int most) {
        if (most < 1) {
            throw new IllegalArgumentException(
                    "the number of attempts per queue element must be 1 or more, not " + most);
        }
        return new SharedQueue<>(layout, elements, capacity, most);
    }

    /** Appends a value. Fails with {@link QueueFullException} if the queue is full. */
    public Mono<Void> put(FluxkeeperClient client, T value) {
        return put(client, value, USUAL_PRIORITY, Duration.ZERO);
    }

    /**
     * Adds a value with a priority and a delay.
     *
     * @param priority 0 to 999, lowest first
     * @param delay how long the element is withheld from consumers; its accuracy depends on the wall clocks of the
     *     producer and the consumers
     */
    public Mono<Void> put(FluxkeeperClient client, T value, int priority, Duration delay) {
        if (priority < 0 || priority > PRIORITY_MAX) {
            return Mono.error(new IllegalArgumentException(
                    "queue element priority must be 0.." + PRIORITY_MAX + ", not " + priority));
        }
        return Mono.defer(() -> {
            byte[] data = codec(client).write(value);
            String elementPath = delay.isZero() || delay.isNegative()
                    ? layout.readyPath(priority)
                    : layout.delayedPath(QueueLayout.nowMillis() + delay.toMillis(), priority);
            return Mono.zip(size(client), failedSize(client), ElementNumbers.next(client, elementPath))
                    .flatMap(sizes -> sizes.getT1() + sizes.getT2() < capacity
                            ? client.raw().create(sizes.getT3().data(data))
                            : Mono.error(new QueueFullException(layout.path().value(), capacity, sizes.getT2())))
                    .flatMap(created -> ElementNumbers.check(client, elementPath, created.path()));
        });
    }

    private TypedCodec<T> codec(FluxkeeperClient client) {
        return new TypedCodec<>(client.codec(), elements);
    }

    private Mono<Integer> failedSize(FluxkeeperClient client) {
        return client.raw()
                .exists(layout.failed().value())
                .map(Stat::numChildren)
                .defaultIfEmpty(0);
    }

    /** Lists the elements that have used up their attempts (dead letters), in queue order. */
    public Flux<FailedElement> failed(FluxkeeperClient client) {
        return client.raw()
                .childNames(ChildrenSpec.of(layout.failed().value()))
                .flatMapSequential(name -> failed(client, name), READS_AT_ONCE)
                .onErrorComplete(NoNodeException.class);
    }

    private Mono<FailedElement> failed(FluxkeeperClient client, String name) {
        ZnodePath elementPath = layout.failed().child(name);
        return Mono.zip(
                        client.raw().get(elementPath.value()),
                        client.raw().get(QueueLayout.reason(elementPath).value()))
                .map(read -> new FailedElement(
                        name, read.getT1().data(), text(read.getT2().data())))
                .onErrorComplete(NoNodeException.class);
    }

    private static String text(byte @Nullable [] data) {
        return data == null ? "" : new String(data, UTF_8);
    }

    /** Requeues all failed elements with a fresh attempt count, and emits how many were requeued. */
    public Mono<Long> retryFailed(FluxkeeperClient client) {
        return failed(client)
                .concatMap(element -> {
                    ZnodePath elementPath = layout.failed().child(element.name());
                    String ready = layout.readyPath(QueueLayout.readyPriority(element.name()));
                    return ElementNumbers.next(client, ready)
                            .flatMap(spec -> client.multi()
                                    .delete(QueueLayout.reason(elementPath).value(), -1)
                                    .delete(elementPath.value(), -1)
                                    .create(spec.data(element.data()))
                                    .run())
                            .onErrorComplete(NoNodeException.class); // another client requeued it first
                })
                .count();
    }

    /** Counts the elements, including those that are delayed or being consumed. */
    public Mono<Integer> size(FluxkeeperClient client) {
        return prepare(client)
                .then(Mono.zip(
                        client.raw().exists(layout.ready().value()),
                        client.raw().exists(layout.delayed().value())))
                .map(both -> both.getT1().numChildren() + both.getT2().numChildren());
    }

    /**
     * Consumes elements while subscribed, ordered by priority and then by arrival. When the work on an element
     * completes, the element is removed, and the work's results are then emitted. If the work fails, the returned
     * stream fails too, and the element is retried later by any consumer ({@link #attempts}). An unparsable element is
     * also retried later, but does not fail the stream. If the work is cancelled, for example because the session lease
     * is about to run out, the element stays in the queue.
     *
     * @param concurrency the number of elements to process at a time
     * @param work runs on the client's event loop and must not block there; see {@link Work}
     */
    public <R> Flux<R> consume(
            FluxkeeperClient client, int concurrency, Function<? super T, ? extends Publisher<? extends R>> work) {
        if (concurrency < 1) {
            return Flux.error(
                    new IllegalArgumentException("queue consumer concurrency must be 1 or more, not " + concurrency));
        }
        if (client.sessionTimeout().isZero()) {
            return Flux.error(new IllegalArgumentException(
                    "a queue consumer needs a session, but this client was built withoutSession()"));
        }
        return Flux.defer(() -> {
            QueueConsumer consumer = new QueueConsumer(client, layout, this::prepare, attempts);
            return RetryPolicy.acrossSessions(client, consumer, (session, id) -> prepare(session))
                    .thenMany(Flux.range(0, concurrency))
                    .flatMap(
                            each -> consumer.<T, R>consumeOne(codec(client)::read, work)
                                    .repeat(),
                            concurrency)
                    .doFinally(end -> consumer.releaseAllClaims());
        });
    }

    private Mono<Void> prepare(FluxkeeperClient client) {
        return Flux.just(layout.ready(), layout.delayed(), layout.claims())
                .concatMap(path -> Directories.ensure(client, path))
                .then();
    }
}
