package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.memory.WatchBudget;
import java.util.LinkedHashSet;
import java.util.Set;

/** A connection as far as its subscriptions are concerned, of which it may have tens of thousands. */
final class Connection {
    final long number;

    final Set<Subscription> subscriptions = new LinkedHashSet<>();

    /** Whether it has too many unsent bytes: its subscriptions are cursors meanwhile, and do not read. */
    boolean congested;

    /** Cursors that have something to do once it is not congested any more. */
    final Set<Subscription> resting = new LinkedHashSet<>();

    final SendBudget.Account unsent;

    /** Pays for the paths at which its observations have paused. */
    final WatchBudget.Account memory;

    Connection(long number, WatchBudget budget) {
        this.number = number;
        this.unsent = new SendBudget.Account(number);
        this.memory = budget.newAccount();
    }
}
