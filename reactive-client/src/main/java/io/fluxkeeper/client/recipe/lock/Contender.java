package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.client.recipe.support.Children.Child;
import io.fluxkeeper.client.recipe.support.OwnerData;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.layout.LockNodeName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A holder of a lock, or a client waiting for it.
 *
 * @param name the name passed to {@link LockSpec#heldBy}; empty if none
 * @param number the fencing token, as in {@link Fence#number}
 */
public record Contender(String name, long number) {
    /** Extracts the holder's name from a lock node's data. Data written by another library is returned as text. */
    public static String nameIn(byte @Nullable [] data) {
        return OwnerData.holderOf(data);
    }

    /** Sorts the lock nodes into queue order. Permits acquired together count as one contender. */
    static List<Contender> inOrder(List<Child> children) {
        Map<LockNodeName, Contender> contenders = new LinkedHashMap<>();
        for (Child child : children) {
            LockNodeName nodeName = LockNodeName.of(child.name());
            if (nodeName != null && !child.stat().ephemeralOwner().equals(SessionId.NONE)) {
                contenders.put(
                        nodeName,
                        new Contender(
                                OwnerData.holderOf(child.data()),
                                child.stat().czxid().value()));
            }
        }
        List<LockNodeName> order = new ArrayList<>(contenders.keySet());
        order.sort((one, other) -> one.isBefore(other) ? -1 : other.isBefore(one) ? 1 : 0);
        return order.stream().map(contenders::get).distinct().toList();
    }
}
