package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rules of {@link Rule#UNDO}: records have no tiers, and a full log drops the past of its heaviest subtree. */
final class SubtreeRetention implements Retention {
    private final Room room;
    private final BriefVersions brief;
    private final SubtreeShares subtrees = new SubtreeShares();

    SubtreeRetention(Room room, BriefVersions brief) {
        this.room = room;
        this.brief = brief;
    }

    @Override
    public List<SmallRow> rows() {
        return List.of(brief);
    }

    @Override
    public BlockOrder order() {
        return subtrees;
    }

    @Override
    public void begin(Horizons horizons, boolean newMinute, long retentionMillis, ZnodeTree tree) {}

    @Override
    public Tier tierOf(Horizons horizons, Znode before, @Nullable Znode after, long nowMillis) {
        return Tier.UNRANKED;
    }

    @Override
    public @Nullable Tier admit(String path, Znode overwritten, Tier tier, Moment now, SessionId session) {
        return brief.admit(path, overwritten, now.timeMillis()) ? tier : null;
    }

    @Override
    public void fitInto(UndoLog log, long weightMax, boolean binding) {
        log.open.sealIfFull(weightMax, log.seal);
        for (UndoBlock victim; (victim = subtrees.excess(log.blocks, weightMax - log.open.weight())) != null; ) {
            log.evict(victim);
        }
    }

    /** A large subtree is the first to be dropped. */
    @Override
    public Long undoableBytes() {
        return room.shrunkBytes();
    }
}
