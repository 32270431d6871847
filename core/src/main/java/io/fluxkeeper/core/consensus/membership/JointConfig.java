package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The voting configuration for joint consensus. A decision needs a majority of the committed configuration and, during
 * a membership change, also a majority of every proposed one. {@code core/docs/internals/membership.md} has the rules.
 *
 * @param committed the committed configuration
 * @param proposed the proposed configurations, all newer than the committed one, oldest first
 */
public record JointConfig(VoterSet committed, List<VoterSet> proposed) {
    public JointConfig {
        proposed = List.copyOf(proposed);
    }

    public static JointConfig initial(Collection<PeerId> peers) {
        return new JointConfig(VoterSet.initial(peers), List.of());
    }

    /**
     * Merges this configuration with another peer's. The result has the newer of the two committed configurations, and
     * every proposed configuration that is newer than that one.
     */
    public JointConfig merge(JointConfig other) {
        VoterSet newest = other.committed.isNewerThan(committed) ? other.committed : committed;
        List<VoterSet> all = new ArrayList<>(proposed);
        other.proposed.stream().filter(set -> !proposed.contains(set)).forEach(all::add);
        all.removeIf(set -> !set.isNewerThan(newest));
        all.sort(Comparator.comparingLong(VoterSet::leadership).thenComparingInt(VoterSet::number));
        return new JointConfig(newest, all);
    }

    public JointConfig enterJoint(VoterSet next) {
        return merge(new JointConfig(committed, List.of(next)));
    }

    /** Commits {@code next}, which supersedes all older configurations. */
    public JointConfig commit(VoterSet next) {
        return merge(new JointConfig(next, List.of()));
    }

    /** The committed configuration, and then the proposed ones. */
    Stream<VoterSet> voterSets() {
        return Stream.concat(Stream.of(committed), proposed.stream());
    }

    /** Whether the voters of a committed or proposed membership change lack any of these peers. */
    boolean hasChangeWithoutSomeOf(Collection<PeerId> peers) {
        return voterSets().anyMatch(set -> set.number() > 0 && !set.peers().containsAll(peers));
    }

    public Quorum quorum() {
        List<Collection<PeerId>> sets = new ArrayList<>();
        sets.add(committed.peers());
        proposed.forEach(set -> sets.add(set.peers()));
        return Quorum.ofEach(sets);
    }

    /**
     * Formats the voters for a message, such as {@code 1, 2, 3}. A joint
     * configuration gives {@code 1, 2, 3, and of 1, 2, 3, 4, 5}.
     */
    public String describe() {
        StringBuilder text = new StringBuilder(describe(committed.peers()));
        proposed.forEach(set -> text.append(", and of ").append(describe(set.peers())));
        return text.toString();
    }

    static String describe(Collection<PeerId> peers) {
        return String.join(", ", peers.stream().map(PeerId::toString).toList());
    }
}
