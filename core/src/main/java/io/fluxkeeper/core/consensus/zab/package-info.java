/**
 * Zab, ZooKeeper's atomic broadcast protocol (Junqueira, Reed, Serafini, DSN 2011), as a pure state machine. Depends on
 * {@code core}, {@code core.binary} and {@code core.consensus}, but not on Multi-Paxos.
 *
 * <p>Start at {@link io.fluxkeeper.core.consensus.zab.Zab}, then read
 * {@link io.fluxkeeper.core.consensus.zab.ZabMessage}. A leader goes through the paper's phases:
 * {@code FastLeaderElection} (leader election), {@code Discovery}, {@code Synchronization} (catch-up and snapshot
 * transfer) and {@code Broadcast} (log replication). {@code core/docs/internals/zab.md} describes the messages, the
 * steps and the differences from the paper.
 */
@NullMarked
package io.fluxkeeper.core.consensus.zab;

import org.jspecify.annotations.NullMarked;
