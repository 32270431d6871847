package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * A place in the line of one path.
 *
 * @param directory the transaction that created the path
 * @param tickets its znodes, in their order: one, or as many as permits were wanted
 * @param twins its znodes for Curator, see {@link CuratorNames}; usually none
 */
record Place(LockSpec.Part part, Zxid directory, List<Ticket> tickets, List<ZnodePath> twins) {
    /** Whether Curator takes it to be before all its own places, whatever their numbers. */
    boolean sortsFirstForCurator() {
        return twins.isEmpty() && part.kind() != Ticket.Kind.PERMIT;
    }

    Ticket first() {
        return tickets.get(0);
    }

    Ticket last() {
        return tickets.get(tickets.size() - 1);
    }

    ZnodePath pathOf(Ticket ticket) {
        return part.path().child(ticket.name());
    }
}
