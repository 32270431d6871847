/**
 * The state store, which holds checkpoints of the state machine. Contains the
 * {@link io.fluxkeeper.core.store.StateStore} interface and its MVStore implementation; no other package imports
 * {@code org.h2.mvstore}. The store handles only keys and values, and knows nothing about znodes or sessions. It shares
 * only the data directory ({@code DiskFiles}) and the startup exception with the journal.
 */
@NullMarked
package io.fluxkeeper.core.store;

import org.jspecify.annotations.NullMarked;
