/**
 * The state store, which holds checkpoints of the state machine. Contains the {@link
 * io.fluxkeeper.core.store.StateStore} interface and its MVStore implementation; no other package imports {@code
 * org.h2.mvstore}. The store handles only keys and values, and knows nothing about znodes or sessions. The store and
 * the journal have only the data directory ({@code DiskFiles}) and {@code DataDirectoryException} in common.
 */
@NullMarked
package io.fluxkeeper.core.store;

import org.jspecify.annotations.NullMarked;
