/**
 * The interface between a {@link io.fluxkeeper.core.replica.Replica} and its host: inputs, effects, requests, and the
 * messages between replicas with their wire formats.
 */
@NullMarked
package io.fluxkeeper.core.replica.contract;

import org.jspecify.annotations.NullMarked;
