package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.memory.WatchBudget;
import java.util.LinkedHashSet;
import java.util.Set;

/** The watch state of one client connection, which may have tens of thousands of subscriptions. */
final class WatchConnection {
    final long number;

    final Set<Subscription> subscriptions = new LinkedHashSet<>();

    /**
     * Whether the connection has too many unsent bytes. While it does, its subscriptions send nothing and only keep
     * their positions in the change log.
     */
    boolean congested;

    /** The subscriptions to wake when this connection is no longer congested. */
    final Set<Subscription> parked = new LinkedHashSet<>();

    final SendBudget.Account unsent;

    /**
     * The connection's share of the watch memory budget. An observation that is partway through sending the state
     * remembers the path of the last znode sent, and that path is charged to this account.
     */
    final WatchBudget.Account memory;

    WatchConnection(long number, WatchBudget budget) {
        this.number = number;
        this.unsent = new SendBudget.Account(number);
        this.memory = budget.newAccount();
    }
}
