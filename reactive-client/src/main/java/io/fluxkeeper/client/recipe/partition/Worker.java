package io.fluxkeeper.client.recipe.partition;

import java.time.Duration;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Mono;

/** A worker's name and options. Immutable. */
public final class Worker {
    private static final int NAME_CHARACTERS_MAX = 1_000;
    private static final int WEIGHT_MAX = 1_000;

    private final String name;
    private final int weight;
    private final int concurrency;
    private final Duration grace;
    private final Publisher<?> drain;

    private Worker(String name, int weight, int concurrency, Duration grace, Publisher<?> drain) {
        this.name = name;
        this.weight = weight;
        this.concurrency = concurrency;
        this.grace = grace;
        this.drain = drain;
    }

    /**
     * Creates a worker with the default options.
     *
     * @param name a display name of up to 1,000 characters, which need not be unique
     */
    public static Worker named(String name) {
        if (name.length() > NAME_CHARACTERS_MAX) {
            throw new IllegalArgumentException(
                    "a worker name must have at most " + NAME_CHARACTERS_MAX + " characters, not " + name.length());
        }
        return new Worker(name, 1, Integer.MAX_VALUE, Duration.ZERO, Mono.never());
    }

    /**
     * Sets the worker's weight; 1 by default. A worker of weight 2 gets twice as many partitions as one of weight 1.
     *
     * @param weight 1 to 1,000
     */
    public Worker weight(int weight) {
        if (weight < 1 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("worker weight must be 1.." + WEIGHT_MAX + ", not " + weight);
        }
        return new Worker(name, weight, concurrency, grace, drain);
    }

    /**
     * Limits how many partitions {@link Partitions#work} processes at a time; the others wait. Useful only for work
     * that completes. Unlimited by default. Also limits the tasks or queue elements that the worker runs at a time. Their
     * default is 8 times its weight.
     */
    public Worker concurrency(int partitions) {
        if (partitions < 1) {
            throw new IllegalArgumentException("worker concurrency must be 1 or more, not " + partitions);
        }
        return new Worker(name, weight, partitions, grace, drain);
    }

    /**
     * Sets how long {@link Partitions#work} lets work continue after its partition is reassigned. The work can watch
     * {@link Holding#leaving} and finish cleanly. With the default of zero, it is cancelled immediately. Tasks and queue
     * elements get this time when the worker drains or its client closes.
     */
    public Worker grace(Duration longest) {
        if (longest.isNegative()) {
            throw new IllegalArgumentException("worker grace period must be zero or more, not " + longest);
        }
        return new Worker(name, weight, concurrency, longest, drain);
    }

    /**
     * Drains the worker when the signal emits or completes: the worker hands over all its partitions, and then its
     * stream completes.
     */
    public Worker drainWhen(Publisher<?> signal) {
        return new Worker(name, weight, concurrency, grace, signal);
    }

    /** The display name. */
    public String name() {
        return name;
    }

    /** See {@link #weight(int)}. */
    public int weight() {
        return weight;
    }

    /** See {@link #concurrency(int)}; {@link Integer#MAX_VALUE} if it was not set. */
    public int concurrency() {
        return concurrency;
    }

    /** See {@link #grace(Duration)}. */
    public Duration grace() {
        return grace;
    }

    /** See {@link #drainWhen}. */
    public Publisher<?> drain() {
        return drain;
    }

    @Override
    public String toString() {
        return name;
    }
}
