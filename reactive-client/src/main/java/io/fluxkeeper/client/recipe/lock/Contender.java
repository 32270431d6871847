package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.recipe.support.Children.Child;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Somebody who has a lock or waits for it.
 *
 * @param name as given with {@link LockSpec#heldBy}; empty if nothing was
 * @param number as in {@link Fence#number}
 */
public record Contender(String name, long number) {
    /** Who a place in a line is for, by its data; of a place that another program made, that data as text. */
    public static String nameIn(byte @Nullable [] data) {
        return Note.holderOf(data);
    }

    /** Several permits of one are one contender. */
    static List<Contender> inOrder(List<Child> children) {
        Map<Ticket, Contender> places = new LinkedHashMap<>();
        for (Child child : children) {
            Ticket ticket = Ticket.of(child.name());
            if (ticket != null) {
                places.put(
                        ticket,
                        new Contender(
                                Note.holderOf(child.data()),
                                child.stat().czxid().value()));
            }
        }
        List<Ticket> order = new ArrayList<>(places.keySet());
        order.sort((one, other) -> one.isBefore(other) ? -1 : other.isBefore(one) ? 1 : 0);
        return order.stream().map(places::get).distinct().toList();
    }
}
