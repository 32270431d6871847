package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a peer tells a caller of its own ensemble whose link it rejects.
 *
 * @param voters its committed configuration
 * @param addresses a hash of the address of each wanted member
 */
public record MembershipReport(VoterSet voters, SortedMap<PeerId, Integer> addresses) {
    static MembershipReport of(VoterSet voters, Ensemble ensemble) {
        SortedMap<PeerId, Integer> addresses = new TreeMap<>();
        ensemble.addresses().forEach((peer, address) -> addresses.put(peer, hash(address)));
        return new MembershipReport(voters, addresses);
    }

    /** Whether the reporting peer lists the given one at its own address, or at one at which it has been reached. */
    public boolean listsAtOwnAddress(Ensemble ours) {
        return Stream.concat(
                        Stream.ofNullable(ours.addresses().get(ours.self())), ours.ownAddresses().reached().stream())
                .anyMatch(address -> Objects.equals(addresses.get(ours.self()), hash(address)));
    }

    private static int hash(String address) {
        return address.toLowerCase(Locale.ROOT).hashCode();
    }
}
