package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a peer remembers of its ensemble beside the log.
 *
 * @param members null while it belongs to none, or nobody has told it
 * @param starts its own
 * @param met the newest start in which it met each other peer, as a voter
 * @param lossAccepted whether it served since it was last started without {@code --accept-loss}: that counts once
 * @param written whether an operator has written down the members, so that those it is started with do not matter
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

    /** Of a peer that belongs to an ensemble: its members are those it was configured with, unless it knows better. */
    public EnsembleMemory belongingTo(Collection<PeerId> configured) {
        return members == null ? with(Members.first(configured)) : this;
    }

    public EnsembleMemory with(Starts newStarts) {
        return new EnsembleMemory(members, newStarts, met, lossAccepted, written);
    }

    public EnsembleMemory withLossAccepted(boolean accepted) {
        return accepted == lossAccepted ? this : new EnsembleMemory(members, starts, met, accepted, written);
    }

    /** Whether there is a member list, and that peer is no quorum by itself. */
    public boolean listsVotersOtherThan(PeerId self) {
        return written && members != null && !members.quorum().isReachedWhere(self::equals);
    }

    /** An operator has written down the members. */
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
