package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The voting configuration for joint consensus. A decision needs a majority of the committed configuration and, during
 * a membership change, also a majority of every proposed one. {@code core/docs/members.md} has the rules.
 *
 * @param settled the committed configuration
 * @param begun the proposed configurations, all newer than the committed one, oldest first
 */
public record Members(MemberSet settled, List<MemberSet> begun) {
    public Members {
        begun = List.copyOf(begun);
    }

    public static Members first(Collection<PeerId> peers) {
        return new Members(MemberSet.first(peers), List.of());
    }

    /** Merges two views: the newer committed configuration, and all proposed ones that are newer still. */
    public Members with(Members other) {
        MemberSet newest = other.settled.isNewerThan(settled) ? other.settled : settled;
        List<MemberSet> all = new ArrayList<>(begun);
        other.begun.stream().filter(set -> !begun.contains(set)).forEach(all::add);
        all.removeIf(set -> !set.isNewerThan(newest));
        all.sort(Comparator.comparingLong(MemberSet::leadership).thenComparingInt(MemberSet::number));
        return new Members(newest, all);
    }

    public Members begin(MemberSet next) {
        return with(new Members(settled, List.of(next)));
    }

    /** Commits {@code next}, which supersedes all older configurations. */
    public Members settle(MemberSet next) {
        return with(new Members(next, List.of()));
    }

    public Quorum quorum() {
        List<Collection<PeerId>> sets = new ArrayList<>();
        sets.add(settled.peers());
        begun.forEach(set -> sets.add(set.peers()));
        return Quorum.ofEach(sets);
    }

    /** For messages: {@code 1, 2, 3}, or {@code 1, 2, 3, and of 1, 2, 3, 4, 5} for a joint configuration. */
    public String inWords() {
        StringBuilder words = new StringBuilder(inWords(settled.peers()));
        begun.forEach(set -> words.append(", and of ").append(inWords(set.peers())));
        return words.toString();
    }

    static String inWords(Collection<PeerId> peers) {
        return String.join(", ", peers.stream().map(PeerId::toString).toList());
    }
}
