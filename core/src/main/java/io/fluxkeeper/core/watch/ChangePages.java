package io.fluxkeeper.core.watch;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Loads old change log blocks from the store for cursors (subscriptions that are catching up). All cursors share one
 * cached page of consecutive blocks. When no cursor is reading that page any more, it is replaced by the page that the
 * longest-waiting cursor needs.
 */
final class ChangePages {
    /** The approximate size of a page. Its last block may exceed the limit. */
    static final int PAGE_BYTES = 256 << 10;

    private final WatchOutput output;

    /** The subscriptions that wait for a block, the longest waiting first. */
    private final Set<Subscription> waiting = new LinkedHashSet<>();

    /** The subscriptions that are reading the current page. */
    private final Set<Subscription> readers = new LinkedHashSet<>();

    private Map<String, byte[]> page = Map.of();

    /** The key of the block being loaded; null if no read is in flight. */
    private @Nullable String requestedKey;

    ChangePages(WatchOutput output) {
        this.output = output;
    }

    /**
     * Returns the bytes of a block. If they must first be loaded from the store, returns null; the subscription is
     * woken when they arrive.
     */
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
        readers.remove(subscription);
        waiting.add(subscription);
        requestNextPage();
        return null;
    }

    /**
     * Removes the subscription from the readers of the cached page and from the queue of subscriptions waiting for a
     * page.
     */
    void leave(Subscription subscription) {
        subscription.wantedBlock = null;
        boolean used = readers.remove(subscription);
        boolean waited = waiting.remove(subscription);
        if (used || waited) {
            requestNextPage();
        }
    }

    /**
     * Installs a page that was loaded from the store.
     *
     * @return the subscriptions that can now continue
     */
    List<Subscription> onPageLoaded(Map<String, byte[]> rows, ChangeLog log) {
        String wanted = requestedKey;
        requestedKey = null;
        page = rows;
        List<Subscription> served = new ArrayList<>();
        for (Subscription subscription : List.copyOf(waiting)) {
            String key = subscription.wantedBlock;
            if (key == null) {
                continue;
            }
            ChangeBlock block = log.block(key);
            boolean available = block != null && (block.bytes() != null || isWhole(block));
            if (available || key.equals(wanted)) {
                waiting.remove(subscription);
                subscription.wantedBlock = null;
                subscription.resetDue |= !available; // the block has been dropped from the log
                readers.add(subscription);
                served.add(subscription);
            }
        }
        requestNextPage();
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
        readers.clear();
        page = Map.of();
    }

    private void requestNextPage() {
        if (requestedKey == null && readers.isEmpty()) {
            page = Map.of();
            for (Subscription first : waiting) {
                requestedKey = first.wantedBlock;
                output.readChanges(String.valueOf(requestedKey), PAGE_BYTES);
                return;
            }
        }
    }
}
