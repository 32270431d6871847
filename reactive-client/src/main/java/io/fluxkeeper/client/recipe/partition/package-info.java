/**
 * Partition assignment across workers. Start with {@link io.fluxkeeper.client.recipe.partition.Partitions}.
 *
 * <p>Each worker observes its {@code Registration}, an ephemeral znode that lists its partitions. One worker is elected
 * leader. Its {@code Assigner} reads all registrations, computes the changes with {@code Balance}, and writes them
 * back. To revoke a partition, the leader moves it from the worker's {@code has} set to its {@code leaving} set. The
 * worker removes the partition from {@code leaving} once the work has stopped. Only then, or after the worker's session
 * has ended, is the partition assigned to another worker.
 */
@NullMarked
package io.fluxkeeper.client.recipe.partition;

import org.jspecify.annotations.NullMarked;
