package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.membership.Ensemble;
import io.fluxkeeper.core.consensus.membership.OwnAddresses;
import io.fluxkeeper.core.replica.contract.AddressAnnouncement;
import io.fluxkeeper.core.znode.MemberList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the three sources of a peer's address: the stored member list, this peer's {@code --ensemble}, and the
 * announcements of connected peers. In a copied data directory, the stored list still points to the peers of the
 * original ensemble. The list is therefore trusted only if this peer, or a connected peer, really runs at the address
 * that the list gives for it. A peer runs at each of its {@link OwnAddresses}. Addresses are {@code HOST:PEERPORT:CLIENTPORT}.
 */
final class AddressBook {
    private static final Pattern HOST_AND_PORTS =
            Pattern.compile("(?:\\[.*]|[0-9.]+|(?<name>[^:]+)):(?<ports>[0-9:]+)");

    private final PeerId self;
    private final SortedMap<PeerId, String> configured;
    private final OwnAddresses ownAddresses;

    /** The latest announcement from each connected peer. */
    private final SortedMap<PeerId, AddressAnnouncement> announced = new TreeMap<>();

    AddressBook(Ensemble ensemble) {
        this.self = ensemble.self();
        this.configured = ensemble.startupAddresses();
        this.ownAddresses = ensemble.ownAddresses();
    }

    void announced(PeerId peer, AddressAnnouncement announcement) {
        announced.put(peer, announcement);
        learnOwnEntry(announcement);
    }

    /** Records that a peer has reached this one, and returns whether that is news. */
    boolean called(String dialled) {
        boolean isNew = ownAddresses.onReachedAt(dialled);
        announced.values().forEach(this::learnOwnEntry);
        return isNew;
    }

    private void learnOwnEntry(AddressAnnouncement announcement) {
        String listed = ownEntryIn(announcement.list());
        if (listed != null) {
            ownAddresses.onListedAt(listed);
        }
    }

    private @Nullable String ownEntryIn(@Nullable MemberList list) {
        MemberList.Member member = list == null ? null : list.peers().get(self);
        return member == null ? null : member.address();
    }

    /** This peer's address: its entry in the list if that is another name for it, and otherwise its entry in {@code --ensemble}. */
    @Nullable String ownAddress(@Nullable MemberList list) {
        String alias = aliasIn(list);
        return alias == null ? configured.get(self) : alias;
    }

    /** Forgets the peer's announcement, and returns whether there was one. */
    boolean disconnected(PeerId peer) {
        return announced.remove(peer) != null;
    }

    /** Whether the peer is connected, and has announced a member list that is older than {@code current}. */
    boolean hasListBefore(PeerId peer, Zxid current) {
        AddressAnnouncement announcement = announced.get(peer);
        return announcement != null && current.isAfter(announcement.listZxid());
    }

    /** The newest member list that a connected peer has announced; null if none was written after {@code known}. */
    @Nullable MemberList announcedListAfter(Zxid known) {
        Zxid newest = known;
        MemberList list = null;
        for (AddressAnnouncement announcement : announced.values()) {
            if (announcement.listZxid().isAfter(newest)) {
                newest = announcement.listZxid();
                list = announcement.list();
            }
        }
        return list;
    }

    /** Whether this peer's entry in the member list leads to it. Always true if it has no configured address, as in simulations. */
    boolean isSelfAtListedAddress(MemberList list) {
        return isFlagListed(list) || aliasIn(list) != null;
    }

    private boolean isFlagListed(MemberList list) {
        String own = configured.get(self);
        return own == null || isListedAt(list, self, own);
    }

    /** This peer's entry in the list, if that leads to this peer but differs from its flag. */
    private @Nullable String aliasIn(@Nullable MemberList list) {
        String listed = ownEntryIn(list);
        return list != null && listed != null && ownAddresses.contains(listed) && !isFlagListed(list) ? listed : null;
    }

    /**
     * Whether the member list can be trusted, which requires it to give the real address of this peer or of at least
     * one connected peer.
     */
    boolean trusts(MemberList list) {
        return isSelfAtListedAddress(list)
                || announced.entrySet().stream()
                        .anyMatch(peer ->
                                isListedAt(list, peer.getKey(), peer.getValue().address()));
    }

    private static boolean isListedAt(MemberList list, PeerId peer, String address) {
        MemberList.Member member = list.peers().get(peer);
        return member != null && member.forPeers().equalsIgnoreCase(Ensemble.peerAddress(address));
    }

    /**
     * Returns the address at which to dial a peer; null if no usable address is known. A trusted member list and
     * {@code --ensemble} may give different addresses. The list is the first choice if it agrees with the flag on this
     * peer. Otherwise this peer has moved or sees the network differently, and its flag is more likely to work.
     *
     * @param fallback whether to return the second choice
     */
    @Nullable String dialAddress(PeerId peer, @Nullable MemberList list, boolean fallback) {
        String flag = configured.get(peer);
        MemberList.Member listed = list == null ? null : list.peers().get(peer);
        if (list == null || listed == null || !trusts(list)) {
            return flag;
        }
        return flag == null || isFlagListed(list) != fallback ? listed.address() : flag;
    }

    /**
     * The address of a peer to give to clients; null if unknown. If the member list is not trusted, the address comes
     * from {@code --ensemble}. Such a list may come from a copied data directory, and would then send clients to the
     * original ensemble.
     */
    @Nullable String clientAddress(PeerId peer, @Nullable MemberList list) {
        if (list == null) {
            return configured.get(peer);
        }
        MemberList.Member listed = list.peers().get(peer);
        if (listed == null) {
            return null;
        }
        return trusts(list) ? listed.address() : configured.get(peer);
    }

    /** Returns an error if the member list {@code next} has a wrong address for a running peer; otherwise null. */
    @Nullable String conflictWith(MemberList next, @Nullable MemberList present) {
        for (Map.Entry<PeerId, String> running : peersAtUnlistedAddresses(next).entrySet()) {
            PeerId peer = running.getKey();
            String wanted = next.addresses().get(peer);
            if (wanted != null
                    && !wanted.equals(clientAddress(peer, present))
                    && !isWildcard(running.getValue())
                    && !mayBeAliases(running.getValue(), wanted)) {
                return "peer " + peer + " is running at " + running.getValue() + ", not at " + wanted
                        + ". Correct the address. To move the peer, first either stop it or restart it"
                        + " at the new address";
            }
        }
        return null;
    }

    /** This peer's {@code --ensemble} as a member list; null if it has addresses that a list cannot have, such as wildcards. */
    @Nullable MemberList configuredList() {
        SortedMap<PeerId, MemberList.Member> members = new TreeMap<>();
        try {
            configured.forEach((peer, address) -> members.put(peer, MemberList.member(peer, address)));
            return new MemberList(members);
        } catch (IllegalArgumentException notListable) {
            return null;
        }
    }

    /** The connected peers that list this peer's id at an address that is not known to lead to it. */
    List<PeerId> listingSelfElsewhere(@Nullable MemberList ownList) {
        List<PeerId> peers = new ArrayList<>();
        announced.forEach((peer, announcement) -> {
            if (listsSelfElsewhere(announcement, ownList)) {
                peers.add(peer);
            }
        });
        return peers;
    }

    boolean listsSelfElsewhere(AddressAnnouncement announcement, @Nullable MemberList ownList) {
        String listed = ownEntryIn(announcement.list());
        if (listed == null || !configured.containsKey(self) || ownAddresses.contains(listed)) {
            return false;
        }
        boolean isFlag = !announcement.listZxid().isAfter(Zxid.ZERO);
        return ownList == null || (!isFlag && !isListedAt(ownList, self, listed)); // a member list overrides flags
    }

    /** The latest announcement of a connected peer. */
    AddressAnnouncement announcementOf(PeerId peer) {
        return Objects.requireNonNull(announced.get(peer));
    }

    /** Describes the running peers that are not at their listed address; null if there are none. */
    @Nullable String mismatchWarning(MemberList list) {
        StringJoiner facts = new StringJoiner(", ");
        StringJoiner arguments = new StringJoiner(" ");
        peersAtUnlistedAddresses(list).forEach((peer, address) -> {
            facts.add("peer " + peer + " runs at " + address + " but is listed at "
                    + list.addresses().get(peer));
            if (!isWildcard(address)) {
                arguments.add(peer + "=" + address);
            }
        });
        if (facts.length() == 0) {
            return null;
        }
        return "the member list differs from the peers' --ensemble: " + facts + ". Correct --ensemble"
                + (arguments.length() == 0
                        ? ""
                        : ". Alternatively, if the peer has really moved and does not run on a cloned data directory,"
                                + " update the list with `fluxkeeper ensemble "
                                + arguments + "`");
    }

    /**
     * Finds the peers that run at an address other than their listed one, and returns their real addresses. Only this
     * peer and the connected peers are checked.
     */
    private SortedMap<PeerId, String> peersAtUnlistedAddresses(MemberList list) {
        SortedMap<PeerId, String> running = new TreeMap<>();
        announced.forEach((peer, announcement) -> running.put(peer, announcement.address()));
        String own = ownAddress(list);
        if (own != null) {
            running.put(self, own);
        }
        SortedMap<PeerId, String> listed = list.addresses();
        running.entrySet()
                .removeIf(peer -> !listed.containsKey(peer.getKey())
                        || peer.getValue().equalsIgnoreCase(listed.get(peer.getKey())));
        return running;
    }

    /**
     * Whether the two addresses could refer to the same endpoint: their ports are equal and at least one host is a DNS
     * name. Names are not resolved here, since a DNS lookup would block the replica.
     */
    private static boolean mayBeAliases(String one, String other) {
        Matcher first = HOST_AND_PORTS.matcher(one);
        Matcher second = HOST_AND_PORTS.matcher(other);
        return first.matches()
                && second.matches()
                && first.group("ports").equals(second.group("ports"))
                && (first.group("name") != null || second.group("name") != null);
    }

    /** Whether the address has a wildcard host or port 0. Other peers cannot connect to such an address. */
    private static boolean isWildcard(String address) {
        return address.startsWith("0.0.0.0:") || address.startsWith("[::]:") || address.matches(".*:0(:\\d+)?");
    }
}
