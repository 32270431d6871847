package io.fluxkeeper.core.undo;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Spares the newest blocks, and otherwise chooses the oldest block of the tier that exceeds its share the most. */
final class TierShares implements BlockOrder {
    private final Map<Tier, Blocks> tiers = new EnumMap<>(Tier.class);

    // Every block is in one of these two.
    private final Blocks newest = new Blocks();
    private final Blocks older = new Blocks();

    private static final class Blocks {
        final TreeSet<UndoBlock> byAge = new TreeSet<>(UndoBlock::compareAge);
        long weight;

        void add(UndoBlock block) {
            byAge.add(block);
            weight += block.weight;
        }

        UndoBlock remove(UndoBlock block) {
            weight -= byAge.remove(block) ? block.weight : 0;
            return block;
        }
    }

    @Override
    public void add(UndoBlock block) {
        tiers.computeIfAbsent(block.tier, first -> new Blocks()).add(block);
        (older.byAge.higher(block) == null ? newest : older).add(block);
    }

    @Override
    public void remove(UndoBlock block) {
        Objects.requireNonNull(tiers.get(block.tier)).remove(block);
        newest.remove(block);
        older.remove(block);
    }

    @Override
    public long weight() {
        return newest.weight + older.weight;
    }

    boolean isOldestOfItsTier(UndoBlock block) {
        return Objects.requireNonNull(tiers.get(block.tier)).byAge.lower(block) == null;
    }

    /** Spares as many of the newest blocks as fit this weight. */
    void spare(long weightMax) {
        while (newest.weight > weightMax) {
            older.add(newest.remove(newest.byAge.first()));
        }
        while (!older.byAge.isEmpty() && newest.weight + older.byAge.last().weight <= weightMax) {
            newest.add(older.remove(older.byAge.last()));
        }
    }

    /** @param fleetingMax the weight beyond which a tier of fleeting records is not spared */
    boolean isSpared(UndoBlock block, long fleetingMax) {
        return newest.byAge.contains(block)
                && (block.tier.lifetime != Lifetime.FLEETING
                        || Objects.requireNonNull(tiers.get(block.tier)).weight <= fleetingMax);
    }

    /** Returns null if the oldest block of no tier passes the test. */
    @Nullable UndoBlock victim(Predicate<UndoBlock> allowed) {
        UndoBlock victim = null;
        long excessMax = -1;
        for (Blocks tier : tiers.values()) {
            UndoBlock oldest = tier.byAge.isEmpty() ? null : tier.byAge.first();
            if (oldest != null && tier.weight / oldest.tier.share > excessMax && allowed.test(oldest)) {
                victim = oldest;
                excessMax = tier.weight / oldest.tier.share;
            }
        }
        return victim;
    }
}
