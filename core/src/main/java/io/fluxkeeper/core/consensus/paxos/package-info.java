/**
 * Multi-Paxos (Lamport, "Paxos Made Simple"; van Renesse, "Paxos Made Moderately Complex") as a pure state machine.
 * Depends on {@code core}, {@code core.binary} and {@code core.consensus}, but not on Zab.
 *
 * <p>Start at {@link io.fluxkeeper.core.consensus.paxos.SlotAcceptor} (single-decree Paxos), then read
 * {@code PaxosMessage} and {@link io.fluxkeeper.core.consensus.paxos.MultiPaxos}. Leader election is
 * {@code PaxosLooking} (pre-vote) and {@code Proposer} (phase 1). Log replication is {@code PaxosLeading} (phase 2),
 * {@code Replication} and {@code PaxosFollowing}. {@code Acceptor} and {@code Learner} are active in every role.
 * {@code core/docs/internals/paxos.md} describes the messages, the steps and the differences from the papers.
 */
@NullMarked
package io.fluxkeeper.core.consensus.paxos;

import org.jspecify.annotations.NullMarked;
