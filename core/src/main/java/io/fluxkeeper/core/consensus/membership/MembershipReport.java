package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.SortedSet;

/**
 * What a peer tells a caller that it has removed or replaced.
 *
 * @param voters its committed configuration
 * @param peers the wanted members; they include the caller's id if another process has that id
 * @param listed whether those come from the member list, and not merely from {@code --ensemble}
 */
public record MembershipReport(VoterSet voters, SortedSet<PeerId> peers, boolean listed) {}
