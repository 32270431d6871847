package io.fluxkeeper.core.watch;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Loads old change log blocks from the store. Only one page of consecutive blocks is cached, however many cursors are
 * behind. Once no cursor reads the page any more, the next page is loaded for the cursor that has waited longest.
 */
final class ChangePages {
    /** The approximate size of a page. Its last block may exceed the limit. */
    static final int PAGE_BYTES = 256 << 10;

    private final WatchOutput output;

    /** The subscriptions that wait for a block, the longest waiting first. */
    private final Set<Subscription> waiting = new LinkedHashSet<>();

    /** The subscriptions that are reading the current page. */
    private final Set<Subscription> users = new LinkedHashSet<>();

    private Map<String, byte[]> page = Map.of();

    /** The key of the block being loaded; null if no read is in flight. */
    private @Nullable String asked;

    ChangePages(WatchOutput output) {
        this.output = output;
    }

    /** Returns the bytes of a block, or null if they must be loaded first. The subscription is then woken later. */
    byte @Nullable [] bytesFor(Subscription subscription, ChangeBlock block) {
        byte[] bytes = block.bytes();
        if (bytes != null) {
            leave(subscription);
            return bytes;
        }
        if (isWhole(block)) {
            return page.get(block.key());
        }
        subscription.wantedBlock = block.key();
        users.remove(subscription);
        waiting.add(subscription);
        askForNext();
        return null;
    }

    /** Removes the subscription from both the readers and the waiters. */
    void leave(Subscription subscription) {
        subscription.wantedBlock = null;
        boolean used = users.remove(subscription);
        boolean waited = waiting.remove(subscription);
        if (used || waited) {
            askForNext();
        }
    }

    /**
     * Installs a page that was loaded from the store.
     *
     * @return the subscriptions that can now continue
     */
    List<Subscription> arrived(Map<String, byte[]> rows, ChangeLog log) {
        String wanted = asked;
        asked = null;
        page = rows;
        List<Subscription> served = new ArrayList<>();
        for (Subscription subscription : List.copyOf(waiting)) {
            String key = subscription.wantedBlock;
            if (key == null) {
                continue;
            }
            ChangeBlock block = log.block(key);
            boolean here = block != null && (block.bytes() != null || isWhole(block));
            if (here || key.equals(wanted)) {
                waiting.remove(subscription);
                subscription.wantedBlock = null;
                subscription.resetDue |= !here; // the block has been dropped from the log
                users.add(subscription);
                served.add(subscription);
            }
        }
        askForNext();
        return served;
    }

    private boolean isWhole(ChangeBlock block) {
        byte[] bytes = page.get(block.key());
        return bytes != null && bytes.length >= block.length();
    }

    /** Clears all state after the log was replaced. Waiting subscriptions look up their position in the new log. */
    void logReplaced() {
        waiting.forEach(subscription -> subscription.wantedBlock = null);
        waiting.clear();
        users.clear();
        page = Map.of();
    }

    private void askForNext() {
        if (asked == null && users.isEmpty()) {
            page = Map.of();
            for (Subscription first : waiting) {
                asked = first.wantedBlock;
                output.readChanges(String.valueOf(asked), PAGE_BYTES);
                return;
            }
        }
    }
}
