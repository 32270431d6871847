package io.fluxkeeper.core.watch;

import io.fluxkeeper.core.memory.FairShare;
import io.fluxkeeper.core.protocol.ItemSize;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the watch items that are emitted but not yet written to a socket, per connection and in total. An item is
 * created only when there is room for it. Until then the subscription only keeps its position in the change log, so a
 * burst of changes loses no events.
 */
final class SendBudget {
    /**
     * The limit on one connection's unsent watch items. It is well below the backlog at which the server starts
     * rejecting the connection's requests, so a burst of events does not cause such rejections.
     */
    static final long CONNECTION_BYTES_MAX = 2 << 20;

    /**
     * Once a connection has drained a backlog of this size, its client is known to be reading its events. Socket
     * buffers alone cannot absorb this much data.
     */
    private static final long PROOF_OF_READING_BYTES = 512 << 10;

    /** One connection's use of the send budget. */
    static final class Account {
        final long connection;
        private final Set<Subscription> blocked = new LinkedHashSet<>();
        private long unsent;
        private long peak;
        private long progressTick;
        private boolean knownToRead;

        Account(long connection) {
            this.connection = connection;
        }

        boolean isSettled() {
            return unsent == 0;
        }

        private long aboveAllowance() {
            return Math.max(0, unsent - ItemSize.ALLOWANCE_BYTES);
        }
    }

    private final long max;
    private final int stallTicks;

    /**
     * The accounts of the connections that have more than {@link ItemSize#ALLOWANCE_BYTES} unsent bytes, and therefore
     * use the shared budget.
     */
    private final Set<Account> holders = new LinkedHashSet<>();

    /**
     * The queue of connections that are waiting for send budget and whose clients are known to be reading their events.
     * This queue is served before {@link #waitingOthers}, so that stalled clients cannot delay responsive ones.
     */
    private final Set<Account> waitingReaders = new LinkedHashSet<>();

    private final Set<Account> waitingOthers = new LinkedHashSet<>();

    /**
     * The account of the connection that {@link #resumeNext} last resumed. Until {@link #endTurn}, that connection may
     * reserve budget ahead of the waiting connections.
     */
    private @Nullable Account resumed;

    private long used;
    private long tick;

    /** Whether {@link #hasRoom} has refused a connection without a backlog since the last tick. */
    private boolean exhausted;

    /**
     * Creates a budget of {@code max} bytes.
     *
     * @param stallTicks how many ticks a connection may hold budget without sending anything. After that time, the
     *     connection is closed if other connections are waiting for budget
     */
    SendBudget(long max, int stallTicks) {
        this.max = max;
        this.stallTicks = stallTicks;
    }

    /**
     * Tries to reserve budget for one more item. On success, the caller must call {@link #settle} later. On failure,
     * the caller can call {@link #block} to make the subscription wait for budget.
     */
    boolean tryReserve(Subscription subscription, long bytes) {
        if (!subscription.flowControlled) {
            return true;
        }
        Account account = subscription.connection.unsent;
        if (!fits(account, bytes) || mustQueue(account, bytes)) {
            subscription.bytesWanted = bytes;
            return false;
        }
        subscription.bytesReserved += bytes;
        add(account, bytes);
        return true;
    }

    /** Whether an item fits, for a sender that asks again instead of waiting in the queue. */
    boolean hasRoom(Account account, long bytes) {
        boolean fits = fits(account, bytes);
        exhausted |= !fits && account.aboveAllowance() == 0;
        return fits;
    }

    private boolean fits(Account account, long bytes) {
        // The item counts as at most half the budget here. Otherwise an item larger than the whole budget could never
        // be sent.
        return account.unsent + bytes <= ItemSize.ALLOWANCE_BYTES
                || account.unsent < CONNECTION_BYTES_MAX
                        && FairShare.admits(max, used, account.unsent, Math.min(bytes, max / 2));
    }

    private boolean mustQueue(Account account, long bytes) {
        boolean othersFirst = !waitingReaders.isEmpty() || !account.knownToRead && !waitingOthers.isEmpty();
        return othersFirst
                && account != resumed
                && account.unsent + bytes > Math.max(ItemSize.ALLOWANCE_BYTES, FairShare.reserveEligibleMax(max));
    }

    /** Releases the bytes that {@link #tryReserve} reserved for one item. */
    void cancel(Subscription subscription, long bytes) {
        if (subscription.flowControlled) {
            subscription.bytesReserved -= bytes;
            add(subscription.connection.unsent, -bytes);
        }
    }

    /** Releases the subscription's reserved bytes, and charges the actual size of its emitted items instead. */
    void settle(Subscription subscription, long bytes) {
        if (subscription.flowControlled) {
            add(subscription.connection.unsent, bytes - subscription.bytesReserved);
            subscription.bytesReserved = 0;
        }
    }

    void add(Account account, long bytes) {
        long before = account.aboveAllowance();
        account.unsent += bytes;
        account.peak = Math.max(account.peak, account.unsent);
        long after = account.aboveAllowance();
        used += after - before;
        if (before == 0 && after > 0) {
            account.progressTick = tick;
            holders.add(account);
        } else if (before > 0 && after == 0) {
            holders.remove(account);
        }
    }

    /**
     * Records that bytes were written to the socket. If {@code bytes} is 0, only part of a large item was written; this
     * releases no budget but shows that the client is reading.
     */
    void sent(Account account, long bytes) {
        add(account, -Math.min(bytes, account.unsent));
        account.progressTick = tick;
        if (!account.knownToRead && account.peak >= PROOF_OF_READING_BYTES && account.aboveAllowance() == 0) {
            account.knownToRead = true;
            waitingOthers.remove(account);
        }
        updateQueue(account);
    }

    void block(Subscription subscription) {
        subscription.awaitsBudget = true;
        subscription.connection.unsent.blocked.add(subscription);
        updateQueue(subscription.connection.unsent);
    }

    void unblock(Subscription subscription) {
        subscription.awaitsBudget = false;
        if (subscription.connection.unsent.blocked.remove(subscription)) {
            updateQueue(subscription.connection.unsent);
        }
    }

    /**
     * Adds the connection's account to a wait queue if it has blocked subscriptions, and removes it otherwise. A
     * connection that has reached the per-connection limit is also removed. It can continue only when its own client
     * reads, so it must not delay the other connections.
     */
    private void updateQueue(Account account) {
        if (account.blocked.isEmpty() || account.unsent >= CONNECTION_BYTES_MAX) {
            queueOf(account).remove(account);
        } else {
            queueOf(account).add(account);
        }
    }

    private Set<Account> queueOf(Account account) {
        return account.knownToRead ? waitingReaders : waitingOthers;
    }

    private @Nullable Account firstWaiting() {
        Set<Account> queue = waitingReaders.isEmpty() ? waitingOthers : waitingReaders;
        return queue.isEmpty() ? null : queue.iterator().next();
    }

    /** Whether {@link #resumeNext} can unblock a waiting subscription now. */
    boolean canResume() {
        Account first = firstWaiting();
        return first != null
                && (first.unsent >= CONNECTION_BYTES_MAX
                        || fits(first, first.blocked.iterator().next().bytesWanted));
    }

    /**
     * Unblocks and returns the longest-waiting subscription, or returns null if none can continue yet. The caller must
     * call {@link #endTurn} after running the subscription.
     */
    @Nullable Subscription resumeNext() {
        Account first = canResume() ? firstWaiting() : null;
        if (first == null) {
            return null;
        }
        Subscription subscription = first.blocked.iterator().next();
        queueOf(first).remove(first); // the account moves to the end of the queue
        unblock(subscription);
        resumed = first;
        return subscription;
    }

    void endTurn() {
        resumed = null;
    }

    /**
     * Releases the send budget held by a closed connection. The caller must first unblock that connection's
     * subscriptions.
     */
    void close(Account account) {
        add(account, -account.unsent);
    }

    /**
     * Advances the clock, and returns the accounts whose connections must be closed. A connection is closed if its
     * client has stopped reading while other connections are waiting for budget.
     */
    List<Account> tick(long now) {
        tick = now;
        List<Account> stalled = new ArrayList<>(0);
        if (exhausted || firstWaiting() != null && !canResume()) {
            for (Account account : holders) {
                if (now - account.progressTick >= stallTicks && (exhausted || othersWaitFor(account))) {
                    account.progressTick = now;
                    stalled.add(account);
                }
            }
        }
        exhausted = false;
        return stalled;
    }

    private boolean othersWaitFor(Account account) {
        return waitingReaders.size() + waitingOthers.size() > (queueOf(account).contains(account) ? 1 : 0);
    }
}
