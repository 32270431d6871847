package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The membership state that a peer persists outside the log.
 *
 * @param members the voting configuration; null if the peer has not joined an ensemble or has not learned it yet
 * @param starts this peer's boot history
 * @param met for each other peer, the latest boot in which it was seen as a voter
 * @param lossAccepted whether {@code --accept-loss} is used up: the peer has served with the flag, and has not been
 *     started without it since
 * @param written whether there is a member list, which overrides the members in {@code --ensemble}
 */
public record EnsembleMemory(
        @Nullable Members members, Starts starts, SortedMap<PeerId, Start> met, boolean lossAccepted, boolean written) {
    public static final EnsembleMemory NONE = new EnsembleMemory(null, Starts.NONE, new TreeMap<>(), false, false);

    public EnsembleMemory {
        met = Collections.unmodifiableSortedMap(new TreeMap<>(met));
    }

    public EnsembleMemory with(@Nullable Members newMembers) {
        return Objects.equals(newMembers, members)
                ? this
                : new EnsembleMemory(newMembers, starts, met, lossAccepted, written);
    }

    /** Uses the configured peers as the initial configuration, unless a configuration is already known. */
    public EnsembleMemory belongingTo(Collection<PeerId> configured) {
        return members == null ? with(Members.first(configured)) : this;
    }

    public EnsembleMemory with(Starts newStarts) {
        return new EnsembleMemory(members, newStarts, met, lossAccepted, written);
    }

    public EnsembleMemory withLossAccepted(boolean accepted) {
        return accepted == lossAccepted ? this : new EnsembleMemory(members, starts, met, accepted, written);
    }

    /** Whether there is a member list, and {@code self} alone is not a quorum. */
    public boolean listsVotersOtherThan(PeerId self) {
        return written && members != null && !members.quorum().isReachedWhere(self::equals);
    }

    /** Returns a copy which records that there is a member list. */
    public EnsembleMemory withWritten() {
        return written ? this : new EnsembleMemory(members, starts, met, lossAccepted, true);
    }

    public EnsembleMemory met(PeerId peer, Start start) {
        if (start.equals(met.get(peer))) {
            return this;
        }
        TreeMap<PeerId, Start> next = new TreeMap<>(met);
        next.put(peer, start);
        return new EnsembleMemory(members, starts, next, lossAccepted, written);
    }
}
