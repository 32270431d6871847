package io.fluxkeeper.client.recipe.partition;

import java.util.Set;

/**
 * The partitions of one worker.
 *
 * @param worker the worker's name
 * @param partitions its assigned partitions, including those it is about to hand over
 */
public record Share(String worker, Set<Integer> partitions) {}
