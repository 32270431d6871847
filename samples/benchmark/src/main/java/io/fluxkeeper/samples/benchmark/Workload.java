package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;

/** The operations that the benchmark repeats. Keys are chosen uniformly at random. */
enum Workload {
    /** Reads of existing znodes. */
    GET,
    /** Overwrites the data of existing znodes. */
    SET,
    /**
     * Alternately creates and deletes a znode, so the tree does not grow. A create and a delete count as two
     * operations.
     */
    CREATE,
    /** Nine reads for every write. */
    MIXED,
    /** One write at a time. The connections take turns, so the result does not depend on which peer leads. */
    SINGLE,
    /** Every connection acquires the same lock and releases it at once. Each hand-over counts as one operation. */
    LOCK,
    /** Acquires and releases uncontended locks, each on a path that has never existed. */
    PATHS,
    /**
     * Every connection puts elements into one queue, and consumes one element at a time. An operation lasts from the
     * put until a consumer has done the element's work.
     */
    QUEUE,
    /** Sets of one znode that every connection watches. Each event at each watcher counts as one operation. */
    WATCH,
    /** Like {@link #WATCH}, with one more watcher that requests no events until the end. */
    STALLED,
    /** Sets in a subtree that every connection watches. A set lasts until all watchers have its event. */
    SUBTREE,
    /** Lists the names of all keys, which are the children of one znode. */
    LIST,
    /** Sets in a {@link LargeTree}, one per request. */
    SCATTER,
    /** Multis of sets in a {@link LargeTree}. Each set counts as one operation. */
    MULTI,
    /** Multis of deletes and creates in a {@link LargeTree}. Each delete and each create counts as one operation. */
    REPLACE,
    /** A bare RSocket request-response echo, which shows the limit of the transport on this machine. */
    ECHO;

    boolean hasWatchers() {
        return this == WATCH || this == STALLED || this == SUBTREE;
    }

    boolean hasLargeTree() {
        return this == SCATTER || this == MULTI || this == REPLACE;
    }

    /** Whether the benchmark has this workload for the client library. */
    boolean runsWith(Client client) {
        return switch (this) {
            case STALLED -> client == Client.FLUXKEEPER;
            case QUEUE, LIST, SCATTER, MULTI, REPLACE -> client != Client.ETCD;
            default -> true;
        };
    }
}
