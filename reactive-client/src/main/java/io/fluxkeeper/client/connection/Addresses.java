package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The addresses to try. The configured addresses are shuffled once per client, to spread clients over the peers, and
 * then used round-robin. A host name takes one place for each peer that it resolves to. Addresses discovered from the ensemble are tried only after all configured ones have failed,
 * because the application may be unable to reach the addresses that the peers advertise. Confined to the client's event
 * loop.
 */
public final class Addresses {
    /** The limit on discovered addresses, which is that on peers. The oldest addresses are dropped first. */
    private static final int DISCOVERED_MAX = PeerId.MAX;

    private final Random random;
    private final List<Address> order;

    /**
     * The peers in {@link #order} that their name no longer resolves to. Such a place goes to the name's next new peer, so that
     * a client keeps preferring a peer that restarts with another IP address.
     */
    private final Set<Address> vacant = new HashSet<>();

    private final List<Address> discovered = new ArrayList<>();
    private int next;
    private int nextDiscovered;

    /** Number of addresses tried in this round, which starts over when a serving peer is reached. */
    private int tried;

    /** Whether this round tries the other IP family first, as every second round without a serving peer does. */
    private boolean reversed;

    public Addresses(List<Address> addresses, Random random) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("at least one peer address is required");
        }
        this.order = new ArrayList<>(addresses);
        this.random = random;
        Collections.shuffle(order, random);
    }

    /** Returns the next address, wrapping around after the last. */
    public Address next() {
        if (tried >= size()) {
            tried = 0;
            reversed = !reversed;
        }
        if (++tried > order.size() - vacant.size()) {
            nextDiscovered %= discovered.size();
            return discovered.get(nextDiscovered++);
        }
        Address address;
        do {
            address = order.get(next);
            next = (next + 1) % order.size();
        } while (vacant.contains(address));
        return reversed ? address.reversed() : address;
    }

    /** Replaces the peers of a configured name with at least one peer. Those that remain keep their places. */
    void resolved(Address name, List<Address> peers) {
        List<Address> added = new ArrayList<>(peers);
        added.removeAll(order);
        Collections.shuffle(added, random);
        vacant.removeIf(name::hasNameOf);
        for (int place = 0; place < order.size(); place++) {
            Address before = order.get(place);
            if (peers.contains(before)) {
                order.set(place, peers.get(peers.indexOf(before))); // a sole peer may have other IP addresses now
            } else if (before.hasNameOf(name) && added.isEmpty()) {
                vacant.add(before);
            } else if (before.hasNameOf(name)) {
                order.set(place, added.remove(0));
            }
        }
        for (Address peer : added) {
            int place = random.nextInt(order.size() + 1);
            order.add(place, peer);
            if (place < next) {
                next++;
            }
        }
    }

    /** The peers at the configured addresses. */
    public List<Address> configured() {
        return order.stream().filter(peer -> !vacant.contains(peer)).toList();
    }

    /** The configured and the discovered peers. */
    public List<Address> all() {
        return Stream.concat(configured().stream(), discovered.stream()).toList();
    }

    /** Records a connection to a peer that serves. */
    public void reached() {
        tried = 0;
        reversed = false;
    }

    /** Replaces the discovered addresses. */
    public void setDiscovered(Collection<Address> addresses) {
        discovered.retainAll(addresses);
        addDiscovered(addresses);
    }

    /** Adds the unknown addresses in random order, so that clients spread over new members too. */
    public void addDiscovered(Collection<Address> addresses) {
        int known = discovered.size();
        for (Address address : addresses) {
            if (order.stream().noneMatch(address::hasNameOf) && !discovered.contains(address)) {
                discovered.add(address);
            }
        }
        Collections.shuffle(discovered.subList(known, discovered.size()), random);
        discovered.subList(0, Math.max(0, discovered.size() - DISCOVERED_MAX)).clear();
    }

    /**
     * The peer that this client prefers: the first in the order. Each client shuffles independently, so equally near
     * peers are preferred by about the same number of clients. Null while that peer's name does not resolve to it.
     */
    public @Nullable Address preferred() {
        return vacant.contains(order.get(0)) ? null : order.get(0);
    }

    /** Moves these addresses behind the others, and continues the rotation after the connected peer. */
    public void putLast(Set<Address> far, Address connected) {
        order.sort(Comparator.comparing(far::contains));
        next = (order.indexOf(connected) + 1) % order.size();
    }

    /** Restarts the rotation at the preferred peer. */
    public void startOver() {
        next = 0;
        tried = 0;
    }

    public int size() {
        return order.size() - vacant.size() + discovered.size();
    }
}
