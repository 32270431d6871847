package io.fluxkeeper.client.connection;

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
    private final List<Address> order;
    private List<Address> discovered = List.of();
    private int next;

    /** Number of addresses tried since the last successful connection. */
    private int tried;

    public Addresses(List<Address> addresses, Random random) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("at least one peer address is required");
        }
        this.order = new ArrayList<>(addresses);
        Collections.shuffle(order, random);
    }

    /** Returns the next address, wrapping around after the last. */
    public Address next() {
        int inRound = tried++ % size();
        if (inRound >= order.size()) {
            return discovered.get(inRound - order.size());
        }
        Address address = order.get(next);
        next = (next + 1) % order.size();
        return address;
    }

    /** Records a successful connection. */
    public void reached() {
        tried = 0;
    }

    /** Replaces the discovered addresses. */
    public void setDiscovered(Collection<Address> addresses) {
        discovered =
                addresses.stream().filter(address -> !order.contains(address)).toList();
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
