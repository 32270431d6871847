package io.fluxkeeper.client.recipe.lock;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/**
 * One acquisition's entry in the wait queue of one lock path.
 *
 * @param directory the czxid of the lock directory
 * @param tickets the znodes in order: one for a lock, or one per permit
 * @param twins extra znodes for Curator, usually none; see {@link CuratorNames}
 */
record Place(LockSpec.Part part, Zxid directory, List<Ticket> tickets, List<ZnodePath> twins) {
    /** Whether Curator sorts this node before all of its own, regardless of sequence numbers. */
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
