package io.fluxkeeper.server.takeover;

import io.fluxkeeper.core.PeerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A majority of ZooKeeper's voters that a peer has seen serving together. It overlaps every quorum, so one of its servers
 * has every acknowledged write. A server outside it may have the data of another ensemble.
 *
 * @param openExists whether one of the servers needs no permission for {@code exists}
 */
record ServingQuorum(Set<PeerId> voters, boolean openExists) {
    static final ServingQuorum NONE = new ServingQuorum(Set.of(), false);

    ServingQuorum union(ServingQuorum other) {
        return new ServingQuorum(
                Stream.concat(voters.stream(), other.voters.stream()).collect(Collectors.toSet()),
                openExists || other.openExists);
    }

    /** One word, which the fence stores too. */
    String encode() {
        return Stream.concat(
                        Stream.of(openExists ? "open-exists" : "checked-exists"),
                        new TreeSet<>(voters).stream().map(PeerId::toString))
                .collect(Collectors.joining(","));
    }

    /** An empty word, as from the fence of an earlier release, gives {@link #NONE}. */
    static ServingQuorum decode(String word) {
        List<String> parts = List.of(word.split(",", -1));
        return new ServingQuorum(
                parts.stream()
                        .skip(1)
                        .map(id -> new PeerId(Integer.parseInt(id)))
                        .collect(Collectors.toSet()),
                parts.get(0).equals("open-exists"));
    }
}
