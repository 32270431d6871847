package io.fluxkeeper.client.recipe.partition;

/** A worker has gained or lost a partition. */
public sealed interface PartitionEvent {
    /** The partition's number and fence. The matching {@code Gained} and {@code Lost} events carry the same object. */
    Holding holding();

    /** The number of the partition, from 0. */
    default int partition() {
        return holding().partition();
    }

    /** This worker now owns the partition exclusively and may start work. */
    record Gained(Holding holding) implements PartitionEvent {}

    /** Stop working on the partition, then call {@link Holding#release}. The partition is not reassigned until then. */
    record Lost(Holding holding) implements PartitionEvent {}
}
