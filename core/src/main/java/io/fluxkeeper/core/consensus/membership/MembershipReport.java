package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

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

    /** Whether the reporting peer has that member at the same address, so that it is neither removed nor replaced. */
    boolean agreesOn(PeerId member, Ensemble ours) {
        String address = ours.addresses().get(member);
        return address != null && Objects.equals(addresses.get(member), hash(address));
    }

    private static int hash(String address) {
        return address.toLowerCase(Locale.ROOT).hashCode();
    }
}
