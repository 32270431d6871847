package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The rules of {@link Rule#RESTORE_POINTS}: records are kept by their lifetime, in a room that follows the tree. */
final class TieredRetention implements Retention {
    private static final long SECOND_MILLIS = 1_000;

    /** A znode with fewer versions is not busy, however quickly they came. */
    private static final int QUIET_VERSIONS = 8;

    /** A znode is busy if its versions last less than this on average. */
    private static final long BUSY_MILLIS = 2_000;

    /** A znode with this many versions is also busy at the pace of a heartbeat. */
    private static final int HEARTBEAT_VERSIONS = 24;

    private static final long HEARTBEAT_MILLIS = 10_000;

    private static final int QUIET_ACL_VERSIONS = 64;

    /** When the default room shrinks, one step drops at most this many blocks, so that no transaction takes long. */
    private static final int DROPS_MAX = 256;

    private final Room room;
    private final List<SmallRow> rows = new ArrayList<>();
    private final TierShares shares = new TierShares();

    TieredRetention(Room room, BriefVersions brief, TierIndex tiers) {
        this.room = room;
        rows.add(brief);
        rows.addAll(tiers.rows());
        rows.add(room);
    }

    @Override
    public List<SmallRow> rows() {
        return rows;
    }

    @Override
    public BlockOrder order() {
        return shares;
    }

    @Override
    public void begin(Horizons horizons, boolean newMinute, long retentionMillis, ZnodeTree tree) {
        if (newMinute) {
            room.startMinute(horizons.expiredMillis(), retentionMillis);
        }
        room.measure(tree);
    }

    @Override
    public Tier tierOf(Horizons horizons, Znode before, @Nullable Znode after, long nowMillis) {
        long steadyZxid = horizons.steadyFrom().zxid(); // the timestamps of earlier transactions mean nothing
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

    @Override
    public @Nullable Tier admit(String path, Znode overwritten, Tier tier, Moment now, SessionId session) {
        return room.admit(tier, Room.weightOf(path, overwritten)) ? tier : null;
    }

    @Override
    public void fitInto(UndoLog log, long weightMax, boolean binding) {
        if (!log.open.sealTierIfFull(weightMax, log.sealTier) && !binding) {
            return;
        }
        long nowMillis = log.expiryClockMillis();
        for (int drops = 0; binding || drops < DROPS_MAX; drops++) {
            UndoBlock victim = excess(log.blocks, weightMax - log.open.weight(), binding, nowMillis);
            if (victim == null) {
                return;
            }
            log.evict(victim);
        }
    }

    boolean isOldestOfItsTier(UndoBlock block) {
        return shares.isOldestOfItsTier(block);
    }

    /** Returns the block to drop next; null if the log fits, or if all that is left is promised. */
    private @Nullable UndoBlock excess(SealedBlocks blocks, long weightMax, boolean binding, long nowMillis) {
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

    @Override
    public @Nullable Long undoableBytes() {
        return room.limit == 0 ? null : room.limit / 4 * 3;
    }
}
