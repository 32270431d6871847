package io.fluxkeeper.core.consensus.membership;

import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The desired members of the ensemble, as one peer sees them. They come from the peer's {@code --ensemble} flag until
 * an operator stores a member list in the tree. Confined to the replica's thread.
 */
public final class Ensemble {
    private final PeerId self;
    private final SortedSet<PeerId> startedWith;
    private final NavigableMap<PeerId, String> startupAddresses;
    private final OwnAddresses ownAddresses;
    private SortedSet<PeerId> peers;
    private Quorum quorum;
    private NavigableMap<PeerId, String> addresses;
    private boolean memberListStored;
    private boolean atListedAddress = true;
    private final ForeignContacts foreign = new ForeignContacts();

    /** Cached, because a peer that does not serve builds its note after every input. */
    private @Nullable String addressSuffix;

    private volatile @Nullable MembershipReport report;

    /**
     * Creates an ensemble whose peers have no known addresses.
     *
     * @throws IllegalArgumentException if {@code self} is not among {@code peers}
     */
    public Ensemble(PeerId self, Collection<PeerId> peers) {
        this(self, peers, Collections.emptyNavigableMap());
    }

    /**
     * Creates the ensemble that {@code --ensemble} describes.
     *
     * @param addresses the peers' addresses, as {@code HOST:PEERPORT:CLIENTPORT}
     * @throws IllegalArgumentException if {@code self} is not among {@code peers}
     */
    public Ensemble(PeerId self, Collection<PeerId> peers, NavigableMap<PeerId, String> addresses) {
        if (!peers.contains(self)) {
            throw new IllegalArgumentException("peer " + self + " is not in the ensemble " + peers);
        }
        this.self = self;
        this.quorum = new Quorum(peers);
        this.startedWith = quorum.voters();
        this.startupAddresses = Collections.unmodifiableNavigableMap(new TreeMap<>(addresses));
        this.ownAddresses = new OwnAddresses(addresses.get(self));
        this.peers = startedWith;
        this.addresses = startupAddresses;
    }

    /**
     * Adopts a new member list, which need not include this peer.
     *
     * @param allMembers the addresses of all members, voters and observers
     */
    public void adoptMemberList(SortedSet<PeerId> voters, SortedMap<PeerId, String> allMembers) {
        memberListStored = true;
        addressSuffix = null;
        report = null; // the next tick publishes the new list
        quorum = new Quorum(voters);
        SortedSet<PeerId> all = new TreeSet<>(allMembers.keySet());
        all.add(self);
        peers = Collections.unmodifiableSortedSet(all);
        addresses = Collections.unmodifiableNavigableMap(new TreeMap<>(allMembers));
    }

    /** Whether a member list differs in more than this peer's own address, which is all that a test copy would change. */
    public boolean isChangedBy(SortedSet<PeerId> voters, SortedMap<PeerId, String> allMembers) {
        return !voters.equals(voters()) || !withoutSelf(allMembers).equals(withoutSelf(addresses));
    }

    private Map<PeerId, String> withoutSelf(Map<PeerId, String> members) {
        Map<PeerId, String> others = new TreeMap<>(members);
        others.remove(self);
        return others;
    }

    /**
     * Records whether this peer runs at the address that the member list gives for it. A process started elsewhere on a
     * clone of the data directory has a different address.
     */
    public void setAtListedAddress(boolean atListedAddress) {
        this.atListedAddress = atListedAddress;
        addressSuffix = null;
    }

    /**
     * Whether this peer has no other peer to contact. Either it knows no other peer, or it must not contact the listed
     * members because it may be a clone. A peer is treated as a clone if its {@code --ensemble} names only itself and
     * its address differs from the one in the member list.
     */
    public boolean isIsolated() {
        return peers.size() == 1 || startedWith.size() == 1 && !atListedAddress;
    }

    public OwnAddresses ownAddresses() {
        return ownAddresses;
    }

    public ForeignContacts foreign() {
        return foreign;
    }

    /** Whether there is a member list, which overrides the members in {@code --ensemble}. */
    public boolean hasMemberList() {
        return memberListStored;
    }

    /** Whether there is a member list that does not include this peer. */
    public boolean isSelfRemoved() {
        return memberListStored && !addresses.containsKey(self);
    }

    /** Returns {@code note}, a message for the operator, with the other peers' addresses appended. */
    public @Nullable String withAddresses(@Nullable String note) {
        if (note == null) {
            return null;
        }
        if (addressSuffix == null) {
            addressSuffix = addresses.isEmpty() ? "" : describeAddresses();
        }
        return note + addressSuffix;
    }

    private String describeAddresses() {
        StringBuilder addressList = new StringBuilder();
        for (PeerId peer : others()) {
            String address = (atListedAddress ? addresses : startupAddresses).get(peer);
            if (address != null) {
                addressList
                        .append(addressList.isEmpty() ? "" : ", ")
                        .append(peer)
                        .append(" at ")
                        .append(peerAddress(address));
            }
        }
        return addressList.isEmpty() ? "" : " (peers: " + addressList + ")";
    }

    /** Returns the {@code HOST:PEERPORT} part of {@code HOST:PEERPORT:CLIENTPORT}. */
    public static String peerAddress(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    /** The peers' addresses, as {@code HOST:PEERPORT:CLIENTPORT}. Peers without a known address are omitted. */
    public NavigableMap<PeerId, String> addresses() {
        return addresses;
    }

    /** The peers in this process's {@code --ensemble}, including itself, regardless of later membership changes. */
    public SortedSet<PeerId> startedWith() {
        return startedWith;
    }

    /** The addresses in this process's {@code --ensemble}. */
    public NavigableMap<PeerId, String> startupAddresses() {
        return startupAddresses;
    }

    public PeerId self() {
        return self;
    }

    /** All voters and observers, in id order. Always includes this peer. */
    public SortedSet<PeerId> peers() {
        return peers;
    }

    /** All peers except this one, in id order. */
    public SortedSet<PeerId> others() {
        SortedSet<PeerId> others = new TreeSet<>(peers);
        others.remove(self);
        return others;
    }

    /** The desired voters, in id order. */
    public SortedSet<PeerId> voters() {
        return quorum.voters();
    }

    /**
     * A quorum of the desired voters. Elections and commits use the current voters instead; see {@link
     * VoterTracker#quorum}.
     */
    public Quorum quorum() {
        return quorum;
    }

    /** What the host tells the peers that it rejects; null if there is nothing to tell. Thread-safe. */
    public @Nullable MembershipReport report() {
        return report;
    }

    void publish(@Nullable VoterSet voters) {
        MembershipReport last = report;
        if (last == null || !last.voters().equals(voters)) {
            report = voters == null ? null : MembershipReport.of(voters, this);
        }
    }
}
