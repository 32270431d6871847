/**
 * Leader logic shared by Zab and Multi-Paxos: follower tracking, quorum counting, read indexes, membership change
 * (joint consensus) and leader transfer. Start at {@link io.fluxkeeper.core.consensus.lead.LeaderRole}.
 */
@NullMarked
package io.fluxkeeper.core.consensus.lead;

import org.jspecify.annotations.NullMarked;
