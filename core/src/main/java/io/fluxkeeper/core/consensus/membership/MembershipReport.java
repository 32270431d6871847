package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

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

    /**
     * The members that the reporting peer has at our addresses, so that they are neither removed nor replaced. Another address that has
     * led to this peer does not count, because it may lead to a new machine by now.
     */
    public Set<PeerId> membersInCommonWith(Ensemble ours) {
        return ours.addresses().entrySet().stream()
                .filter(member -> lists(member.getKey(), member.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean lists(PeerId member, String address) {
        return Objects.equals(addresses.get(member), hash(address));
    }

    static int hash(String address) {
        return address.toLowerCase(Locale.ROOT).hashCode();
    }
}
