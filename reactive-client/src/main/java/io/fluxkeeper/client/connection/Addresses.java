package io.fluxkeeper.client.connection;

import io.fluxkeeper.core.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * The addresses to try. The configured addresses are shuffled once per client, to spread clients over the peers, and
 * then used round-robin. Addresses discovered from the ensemble are tried only after all configured ones have failed,
 * because the application may be unable to reach the addresses that the peers advertise. Confined to the client's event
 * loop.
 */
public final class Addresses {
    /** The limit on discovered addresses, which is that on peers. The oldest addresses are dropped first. */
    private static final int DISCOVERED_MAX = PeerId.MAX;

    private final Random random;
    private final List<Address> order;
    private final List<Address> discovered = new ArrayList<>();
    private int next;
    private int nextDiscovered;

    /** Number of addresses tried in this round, which starts over when a serving peer is reached. */
    private int tried;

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
        tried = tried < size() ? tried + 1 : 1;
        if (tried > order.size()) {
            nextDiscovered %= discovered.size();
            return discovered.get(nextDiscovered++);
        }
        Address address = order.get(next);
        next = (next + 1) % order.size();
        return address;
    }

    /** Records a connection to a peer that serves. */
    public void reached() {
        tried = 0;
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
            if (!order.contains(address) && !discovered.contains(address)) {
                discovered.add(address);
            }
        }
        Collections.shuffle(discovered.subList(known, discovered.size()), random);
        discovered.subList(0, Math.max(0, discovered.size() - DISCOVERED_MAX)).clear();
    }

    /**
     * The peer that this client prefers: the first in the order. Each client shuffles independently, so equally near
     * peers are preferred by about the same number of clients.
     */
    public Address preferred() {
        return order.get(0);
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
        return order.size() + discovered.size();
    }
}
