package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.tree.Znode;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides what the undo log records and drops, from {@link SemanticsVersion#RESTORE_POINTS} on. */
final class Retention {
    private static final long SECOND_MILLIS = 1_000;

    /** A znode with fewer versions is not busy, however quickly they came. */
    private static final int QUIET_VERSIONS = 8;

    /** A znode is busy if its versions last less than this on average. */
    private static final long BUSY_MILLIS = 2_000;

    /** A znode with this many versions is also busy at the pace of a heartbeat. */
    private static final int HEARTBEAT_VERSIONS = 24;

    private static final long HEARTBEAT_MILLIS = 10_000;

    private static final int QUIET_ACL_VERSIONS = 64;

    final Room room;
    final TierShares shares = new TierShares();
    private final Map<Tier, TierPaths> paths = new EnumMap<>(Tier.class);

    Retention(UndoLog.Hash hashes) {
        room = new Room(hashes);
        Tier.ALL.stream()
                .filter(tier -> tier != Tier.UNRANKED)
                .forEach(tier -> paths.put(tier, new TierPaths(tier, hashes)));
    }

    List<SmallRow> rows() {
        List<SmallRow> rows = new ArrayList<>(paths.values());
        rows.add(room);
        return rows;
    }

    /** @param steadyZxid the timestamps of earlier transactions mean nothing; see {@link Cut} */
    static Tier tierOf(Znode before, @Nullable Znode after, long nowMillis, long steadyZxid) {
        boolean value = after != null && before.hasCreationAndAclOf(after);
        if (!value && (!before.isSameZnodeAs(after) || before.aversion() < QUIET_ACL_VERSIONS)) {
            Lifetime lifetime = before.czxid().value() < steadyZxid
                    ? Lifetime.SIX_HOURS
                    : Lifetime.spanning(before.ctime(), nowMillis);
            return lifetime == Lifetime.BRIEF && nowMillis - before.ctime() < SECOND_MILLIS
                    ? Tier.FLEETING_ZNODES
                    : Tier.of(lifetime, false);
        }
        if (!value) {
            return Tier.BUSY_ACLS;
        }
        Lifetime lifetime =
                before.mzxid().value() < steadyZxid ? Lifetime.SIX_HOURS : Lifetime.spanning(before.mtime(), nowMillis);
        return lifetime == Lifetime.BRIEF && isBusy(before, nowMillis) ? Tier.FLEETING_VALUES : Tier.of(lifetime, true);
    }

    private static boolean isBusy(Znode znode, long nowMillis) {
        long versions = Integer.toUnsignedLong(znode.version());
        long averageMax = versions < HEARTBEAT_VERSIONS ? BUSY_MILLIS : HEARTBEAT_MILLIS;
        return versions >= QUIET_VERSIONS
                && (nowMillis - znode.mtime() < SECOND_MILLIS || nowMillis - znode.ctime() < versions * averageMax);
    }

    /**
     * Returns the block to drop next; null if the log fits, or if all that is left is promised.
     *
     * @param binding whether the weight is a limit that wins over the promise
     */
    @Nullable UndoBlock excess(SealedBlocks blocks, long weightMax, boolean binding, long nowMillis) {
        boolean tooMany = blocks.count() > room.blocksMax();
        if (blocks.weight() <= weightMax && !tooMany) {
            return null;
        }
        // The small blocks of semantics version 7 can fill the index long before the room.
        UndoBlock unranked = tooMany ? shares.victim(block -> block.tier == Tier.UNRANKED) : null;
        if (unranked != null) {
            return unranked;
        }
        shares.spare(room.newestBytes());
        Predicate<UndoBlock> unpromised = block -> !block.tier.isPromised(block.last.timeMillis(), nowMillis);
        Predicate<UndoBlock> old = block -> !shares.isSpared(block, room.fleetingBytesMax());
        // A limit far below the room, as on a full disk, leaves nothing to spare the newest blocks with.
        boolean spares = !tooMany && weightMax >= room.newestBytes();
        UndoBlock victim = shares.victim(spares ? unpromised.and(old) : unpromised);
        return victim == null && (binding || tooMany) ? shares.victim(spares ? old : block -> true) : victim;
    }

    /** Returns null for the blocks of semantics version 7, which {@link Horizons} accounts for. */
    @Nullable TierPaths pathsOf(Tier tier) {
        return paths.get(tier);
    }

    void forget(BiPredicate<String, Moment> covered) {
        paths.values().forEach(tier -> tier.forget(covered));
    }

    /** Returns the later of a horizon and the newest record of these tiers and labels that may have been dropped. */
    Horizons.Limit raise(Horizons.Limit limit, Predicate<Tier> tiers, Predicate<String> labels) {
        Horizons.Limit latest = limit;
        for (Map.Entry<Tier, TierPaths> tier : paths.entrySet()) {
            latest = tiers.test(tier.getKey()) ? tier.getValue().raise(latest, labels) : latest;
        }
        return latest;
    }
}
