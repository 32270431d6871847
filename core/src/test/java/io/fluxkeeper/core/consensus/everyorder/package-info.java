/**
 * An exhaustive model check of membership changes: a small model of the joint-consensus quorum rules under Zab and
 * Multi-Paxos, of which every reachable state is visited. Start at
 * {@link io.fluxkeeper.core.consensus.everyorder.EveryOrderTest}, then read
 * {@link io.fluxkeeper.core.consensus.everyorder.MembershipChanges}.
 */
@org.jspecify.annotations.NullMarked
package io.fluxkeeper.core.consensus.everyorder;
