/**
 * The consensus contract, {@link io.fluxkeeper.core.consensus.AtomicBroadcast} with its
 * {@link io.fluxkeeper.core.consensus.Input inputs} and {@link io.fluxkeeper.core.consensus.Effect effects}, and the
 * code that Zab and Multi-Paxos share. Payloads are opaque bytes: this package knows nothing of znodes, sessions or
 * clients.
 *
 * <p>Where to find each topic:
 *
 * <ul>
 * <li>Leader election: {@code FastLeaderElection} in Zab; {@code PaxosLooking} and {@code Proposer} in Multi-Paxos.
 * <li>Log replication: {@code zab.Broadcast} and {@code zab.Synchronization}; {@code paxos.Replication}.
 * <li>Membership change by joint consensus: {@link io.fluxkeeper.core.consensus.membership.JointConfig} and
 * {@code JointConsensus}.
 * <li>Leader transfer: {@code LeaderTransfer}.
 * <li>Snapshot transfer: {@link io.fluxkeeper.core.consensus.Effect.SnapshotStep}, driven by
 * {@code zab.Synchronization} and {@code PaxosSnapshotTransfers}.
 * <li>Bootstrap: {@link io.fluxkeeper.core.consensus.membership.Bootstrap}.
 * <li>Unsafe recovery: {@code UnsafeRecovery}.
 * </ul>
 */
@NullMarked
package io.fluxkeeper.core.consensus;

import org.jspecify.annotations.NullMarked;
