package io.fluxkeeper.core.consensus;

import io.fluxkeeper.core.PeerId;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The peers that should be there, seen from one of them: those it was started with, until an operator has written down
 * others in the tree. Used on the replica's thread.
 */
public final class Ensemble {
    private final PeerId self;
    private final SortedSet<PeerId> startedWith;
    private final NavigableMap<PeerId, String> startedAt;
    private SortedSet<PeerId> peers;
    private Quorum quorum;
    private NavigableMap<PeerId, String> addresses;
    private boolean written;
    private boolean atListedAddress = true;
    private final ForeignContacts foreign = new ForeignContacts();

    /** @throws IllegalArgumentException if {@code self} is not among {@code peers} */
    public Ensemble(PeerId self, Collection<PeerId> peers) {
        this(self, peers, Collections.emptyNavigableMap());
    }

    /**
     * @param addresses where they are, as {@code HOST:PEERPORT:CLIENTPORT}
     * @throws IllegalArgumentException if {@code self} is not among {@code peers}
     */
    public Ensemble(PeerId self, Collection<PeerId> peers, NavigableMap<PeerId, String> addresses) {
        if (!peers.contains(self)) {
            throw new IllegalArgumentException("peer " + self + " is not in the ensemble " + peers);
        }
        this.self = self;
        this.quorum = new Quorum(peers);
        this.startedWith = quorum.voters();
        this.startedAt = Collections.unmodifiableNavigableMap(new TreeMap<>(addresses));
        this.peers = startedWith;
        this.addresses = startedAt;
    }

    /**
     * From now on it is those. This peer may be none of them.
     *
     * @param everybody where they are, whether they vote or not
     */
    void follow(SortedSet<PeerId> voters, SortedMap<PeerId, String> everybody) {
        written = true;
        quorum = new Quorum(voters);
        SortedSet<PeerId> all = new TreeSet<>(everybody.keySet());
        all.add(self);
        peers = Collections.unmodifiableSortedSet(all);
        addresses = Collections.unmodifiableNavigableMap(new TreeMap<>(everybody));
    }

    /** Records whether this peer runs at the address that the member list has for it; a copy does not. */
    public void setAtListedAddress(boolean atListedAddress) {
        this.atListedAddress = atListedAddress;
    }

    /** Whether this peer can reach no other: it knows none, or its {@code --ensemble} names none and the list is not usable. */
    boolean isIsolated() {
        return others().isEmpty() || startedWith.size() == 1 && !atListedAddress;
    }

    public ForeignContacts foreign() {
        return foreign;
    }

    /** Whether an operator has written them down, so that it does not matter with whom peers are started. */
    public boolean isWritten() {
        return written;
    }

    /** Whether an operator has written them down without this peer. */
    public boolean isSelfRemoved() {
        return written && !addresses.containsKey(self);
    }

    /** What an operator is told about other peers, and where these are. */
    @Nullable String withAddresses(@Nullable String note) {
        if (note == null || addresses.isEmpty() || others().isEmpty()) {
            return note;
        }
        StringBuilder places = new StringBuilder();
        for (PeerId peer : others()) {
            String place = (atListedAddress ? addresses : startedAt).get(peer);
            if (place != null) {
                places.append(places.isEmpty() ? "" : ", ")
                        .append(peer)
                        .append(" at ")
                        .append(forPeers(place));
            }
        }
        return places.isEmpty() ? note : note + " (peers: " + places + ")";
    }

    /** Where other peers reach it, of {@code HOST:PEERPORT:CLIENTPORT}. */
    public static String forPeers(String place) {
        return place.substring(0, place.lastIndexOf(':'));
    }

    /** Where they are, as {@code HOST:PEERPORT:CLIENTPORT}; of those that were not told where, nothing. */
    public NavigableMap<PeerId, String> addresses() {
        return addresses;
    }

    /** What this process was started with, itself included, whoever is in the ensemble by now. */
    public SortedSet<PeerId> startedWith() {
        return startedWith;
    }

    /** Where it was told that they are. */
    public NavigableMap<PeerId, String> startedAt() {
        return startedAt;
    }

    public PeerId self() {
        return self;
    }

    /** All of them, whether they vote or not, and this one in any case; in id order. */
    public SortedSet<PeerId> peers() {
        return peers;
    }

    /** All but this one, in id order. */
    public SortedSet<PeerId> others() {
        SortedSet<PeerId> others = new TreeSet<>(peers);
        others.remove(self);
        return others;
    }

    /** Those that should vote, in id order. */
    public SortedSet<PeerId> voters() {
        return quorum.voters();
    }

    /** Of those that should vote. Whose majority decides, {@link Electorate#quorum} says. */
    public Quorum quorum() {
        return quorum;
    }
}
