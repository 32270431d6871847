package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that are known to lead to this process: its entry in {@code --ensemble}, and those at which other peers have reached
 * it. Behind NAT, a proxy or a second DNS name, these are spelled differently.
 */
public final class OwnAddresses {
    /** Each other peer may have two addresses for this one, from its flag and from the member list. The oldest is forgotten. */
    private static final int REACHED_MAX = 2 * PeerId.MAX;

    private final @Nullable String configured;

    /** Maps {@code HOST:PEERPORT} to {@code HOST:PEERPORT:CLIENTPORT}, in lower case. */
    private final Map<String, String> reached = new LinkedHashMap<>();

    OwnAddresses(@Nullable String configured) {
        this.configured = configured;
    }

    /**
     * Records that a call has arrived, and returns whether its address is new.
     *
     * @param dialled {@code HOST:PEERPORT}, as the caller spells it
     */
    public boolean onReachedAt(String dialled) {
        String key = dialled.toLowerCase(Locale.ROOT);
        if (configured == null || reached.containsKey(key)) {
            return false;
        }
        if (reached.size() == REACHED_MAX) {
            reached.remove(reached.keySet().iterator().next());
        }
        reached.put(key, key + configured.substring(configured.lastIndexOf(':')));
        return true;
    }

    /** Learns the client port that another peer lists with a reached address, since NAT may map that port too. */
    public void onListedAt(String address) {
        String entry = address.toLowerCase(Locale.ROOT);
        reached.replace(Ensemble.peerAddress(entry), entry);
    }

    /** Whether the peer port of this {@code HOST:PEERPORT:CLIENTPORT} is known to be this process's. */
    public boolean contains(String address) {
        String peerAddress = Ensemble.peerAddress(address);
        return configured != null && peerAddress.equalsIgnoreCase(Ensemble.peerAddress(configured))
                || reached.containsKey(peerAddress.toLowerCase(Locale.ROOT));
    }

    /** Returns the hashes with those of any newly reached addresses appended. */
    List<Integer> addedTo(List<Integer> hashes) {
        if (reached.isEmpty()) {
            return hashes;
        }
        List<Integer> all = Stream.concat(
                        hashes.stream(), reached.values().stream().map(MembershipReport::hash))
                .distinct()
                .toList();
        return all.subList(Math.max(0, all.size() - REACHED_MAX), all.size());
    }
}
