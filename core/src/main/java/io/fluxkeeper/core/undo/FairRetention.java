package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@link Rule#FAIR_BUSY_VALUES}: those of {@link TieredRetention}, but {@link BusyValues} shares out the
 * allowance of busy znodes, and giving up the oldest block of a tier leaves the other tiers whole.
 */
final class FairRetention implements Retention {
    private final TieredRetention tiered;
    private final BusyValues busy;
    private final List<SmallRow> rows;

    FairRetention(TieredRetention tiered, BusyValues busy) {
        this.tiered = tiered;
        this.busy = busy;
        this.rows = Stream.concat(tiered.rows().stream(), busy.rows().stream()).toList();
    }

    @Override
    public List<SmallRow> rows() {
        return rows;
    }

    @Override
    public BlockOrder order() {
        return tiered.order();
    }

    @Override
    public void begin(Horizons horizons, boolean newMinute, long retentionMillis, ZnodeTree tree) {
        if (newMinute) {
            busy.startMinute();
        }
        tiered.begin(horizons, newMinute, retentionMillis, tree);
    }

    @Override
    public Tier tierOf(Horizons horizons, Znode before, @Nullable Znode after, long nowMillis) {
        return tiered.tierOf(horizons, before, after, nowMillis);
    }

    @Override
    public @Nullable Tier admit(String path, Znode overwritten, Tier tier, Moment now, SessionId session) {
        if (tier != Tier.FLEETING_VALUES) {
            return tiered.admit(path, overwritten, tier, now, session);
        }
        return busy.admit(path, overwritten, session, now.zxid()) ? tier : null;
    }

    @Override
    public void fitInto(UndoLog log, long weightMax, boolean binding) {
        tiered.fitInto(log, weightMax, binding);
    }

    @Override
    public void giveUp(UndoLog log, UndoBlock block) {
        if (tiered.isOldestOfItsTier(block)) {
            log.evict(block);
        } else {
            log.drop(block);
        }
    }

    @Override
    public @Nullable Long undoableBytes() {
        return tiered.undoableBytes();
    }
}
