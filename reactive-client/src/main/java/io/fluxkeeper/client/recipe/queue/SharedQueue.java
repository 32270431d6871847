package io.fluxkeeper.client.recipe.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.recipe.support.Directories;
import io.fluxkeeper.client.recipe.support.Outlasting;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Json;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A queue of small values that programs share. An element is removed when its consumer is done with it; if the consumer dies before,
 * another one gets it. Known by its path. Immutable.
 *
 * <pre>{@code
 * SharedQueue<Mail> outbox = SharedQueue.of("/queues/outbox", Mail.class);
 * outbox.put(client, mail).subscribe();
 * outbox.consume(client, 4, taken -> send(taken)).subscribe();
 * }</pre>
 */
public final class SharedQueue<T> {
    /** What {@link #put(FluxkeeperClient, Object)} gives an element. */
    public static final int USUAL_PRIORITY = 500;

    private static final int PRIORITY_MAX = 999;
    private static final int CAPACITY = 10_000;
    private static final int ATTEMPTS = 5;
    private static final int READS_AT_ONCE = 16;

    private final Shelf shelf;
    private final Json<T> elements;
    private final int capacity;
    private final int attempts;

    private SharedQueue(Shelf shelf, Json<T> elements, int capacity, int attempts) {
        this.shelf = shelf;
        this.elements = elements;
        this.capacity = capacity;
        this.attempts = attempts;
    }

    /** @throws IllegalArgumentException that says what is wrong with the path */
    public static <T> SharedQueue<T> of(String path, Class<T> type) {
        return new SharedQueue<>(new Shelf(ZnodePath.of(path)), Json.of(type), CAPACITY, ATTEMPTS);
    }

    /** As {@link #of(String, Class)}, for types such as {@code List<String>}. */
    public static <T> SharedQueue<T> of(String path, TypeReference<T> type) {
        return new SharedQueue<>(new Shelf(ZnodePath.of(path)), Json.of(type.getType()), CAPACITY, ATTEMPTS);
    }

    /**
     * How many elements it may have, those that were given up included; 10,000 unless said otherwise. Puts at the same moment may
     * exceed it by their number.
     */
    public SharedQueue<T> capacity(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("capacity is 1 or more, not " + most);
        }
        return new SharedQueue<>(shelf, elements, most, attempts);
    }

    /**
     * For {@link #consume}: an element that could not be read, or whose work failed, so often is given up. 5 unless said otherwise.
     * Between two attempts it waits, from a second up to a minute, and others are taken.
     */
    public SharedQueue<T> attempts(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("attempts is 1 or more, not " + most);
        }
        return new SharedQueue<>(shelf, elements, capacity, most);
    }

    /** Puts a value behind those that are there; {@link QueueFullException} if there is no room. */
    public Mono<Void> put(FluxkeeperClient client, T value) {
        return put(client, value, USUAL_PRIORITY, Duration.ZERO);
    }

    /**
     * Puts a value in its place.
     *
     * @param priority 0 to 999, lowest first
     * @param delay for so long nobody gets it; by the clocks of this machine and the consumers'
     */
    public Mono<Void> put(FluxkeeperClient client, T value, int priority, Duration delay) {
        if (priority < 0 || priority > PRIORITY_MAX) {
            return Mono.error(new IllegalArgumentException("priority is 0.." + PRIORITY_MAX + ", not " + priority));
        }
        return Mono.defer(() -> {
            byte[] data = elements.write(value);
            String place = delay.isZero() || delay.isNegative()
                    ? shelf.readyPlace(priority)
                    : shelf.laterPlace(Shelf.nowMillis() + delay.toMillis(), priority);
            return Mono.zip(size(client), failedSize(client))
                    .flatMap(sizes -> sizes.getT1() + sizes.getT2() < capacity
                            ? client.create(place, data, CreateMode.PERSISTENT_SEQUENTIAL)
                            : Mono.error(new QueueFullException(shelf.path().value(), capacity, sizes.getT2())))
                    .then();
        });
    }

    private Mono<Integer> failedSize(FluxkeeperClient client) {
        return client.exists(shelf.failed().value()).map(Stat::numChildren).defaultIfEmpty(0);
    }

    /** The elements that were given up, in the order in which they would have been taken. */
    public Flux<FailedElement> failed(FluxkeeperClient client) {
        return client.childNames(ChildrenSpec.of(shelf.failed().value()))
                .flatMapSequential(name -> failed(client, name), READS_AT_ONCE)
                .onErrorComplete(NoNodeException.class);
    }

    private Mono<FailedElement> failed(FluxkeeperClient client, String name) {
        ZnodePath place = shelf.failed().child(name);
        return Mono.zip(
                        client.get(place.value()),
                        client.get(Shelf.reason(place).value()))
                .map(read -> new FailedElement(
                        name, read.getT1().data(), text(read.getT2().data())))
                .onErrorComplete(NoNodeException.class);
    }

    private static String text(byte @Nullable [] data) {
        return data == null ? "" : new String(data, UTF_8);
    }

    /** Puts what was given up back, with all its attempts before it; emits how many elements that were. */
    public Mono<Long> retryFailed(FluxkeeperClient client) {
        return failed(client)
                .concatMap(element -> {
                    ZnodePath place = shelf.failed().child(element.name());
                    return client.multi()
                            .delete(Shelf.reason(place).value(), -1)
                            .delete(place.value(), -1)
                            .create(
                                    shelf.readyPlace(Shelf.readyPriority(element.name())),
                                    element.data(),
                                    CreateMode.PERSISTENT_SEQUENTIAL)
                            .commit()
                            .onErrorComplete(NoNodeException.class); // somebody else was faster
                })
                .count();
    }

    /** How many elements there are, with those that are delayed or being consumed. */
    public Mono<Integer> size(FluxkeeperClient client) {
        return prepare(client)
                .then(Mono.zip(
                        client.exists(shelf.ready().value()),
                        client.exists(shelf.later().value())))
                .map(both -> both.getT1().numChildren() + both.getT2().numChildren());
    }

    /**
     * Takes elements, in the order of their priority and then of their arrival, for as long as this is subscribed. When the work
     * on one completes, the element is removed, and then what the work has emitted is emitted here. When it fails, so does this,
     * and the element waits for its next attempt, by anybody ({@link #attempts}). One that cannot be read waits too, and this goes
     * on. An element stays where it is when the work is cancelled, as it is if the service was not heard for so long that somebody
     * else may soon get the element.
     *
     * @param concurrency how many at a time
     * @param work on the client's event loop, where it must not block
     */
    public <R> Flux<R> consume(
            FluxkeeperClient client, int concurrency, Function<? super T, ? extends Publisher<? extends R>> work) {
        if (concurrency < 1) {
            return Flux.error(new IllegalArgumentException("concurrency is 1 or more, not " + concurrency));
        }
        if (client.sessionTimeout().isZero()) {
            return Flux.error(new IllegalArgumentException("a consumer needs a session; this client has none"));
        }
        return Flux.defer(() -> {
            Consumer consumer = new Consumer(client, shelf, prepare(client), attempts);
            return prepare(client)
                    .retryWhen(Outlasting.of(consumer))
                    .thenMany(Flux.range(0, concurrency))
                    .flatMap(
                            each -> consumer.<T, R>takeOne(elements::read, work).repeat(), concurrency)
                    .doFinally(end -> consumer.giveBackAll());
        });
    }

    private Mono<Void> prepare(FluxkeeperClient client) {
        return Flux.just(shelf.ready(), shelf.later(), shelf.claims())
                .concatMap(path -> Directories.ensure(client, path))
                .then();
    }
}
