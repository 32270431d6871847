package io.fluxkeeper.samples.benchmark;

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
    /** A bare RSocket request-response echo, which shows the limit of the transport on this machine. */
    ECHO
}
