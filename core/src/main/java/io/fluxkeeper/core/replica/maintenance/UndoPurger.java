package io.fluxkeeper.core.replica.maintenance;

import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.replica.context.ReplicaProcessor;
import io.fluxkeeper.core.replica.read.ChangeLogReads;
import io.fluxkeeper.core.state.Transaction;
import io.fluxkeeper.core.undo.PurgeScan;
import io.fluxkeeper.core.undo.UndoBlock;

/** On the leader, erases purged records from the undo blocks that also hold other records, one block per tick. */
public final class UndoPurger implements ReplicaProcessor {
    private final ReplicaContext context;
    private final SpaceReclaimer reclaimer;
    private final ChangeLogReads store;
    private final PurgeScan scan = new PurgeScan();
    private boolean loading;

    public UndoPurger(ReplicaContext context, SpaceReclaimer reclaimer, ChangeLogReads store) {
        this.context = context;
        this.reclaimer = reclaimer;
        this.store = store;
    }

    @Override
    public void leaderLost() {
        scan.restart();
    }

    @Override
    public void tick() {
        UndoBlock block = context.isLeading() && !loading ? scan.next(context.state.undo()) : null;
        if (block == null) {
            return;
        }
        byte[] row = block.bytes();
        if (row != null) {
            erase(block, row);
            return;
        }
        loading = true;
        store.read(block.key(), 1, rows -> {
            loading = false;
            byte[] loaded = rows.get(block.key());
            // During the load, the scan may have had to start again.
            if (loaded != null && context.isLeading() && block.equals(scan.next(context.state.undo()))) {
                erase(block, loaded);
            }
        });
    }

    private void erase(UndoBlock block, byte[] row) {
        byte[] kept = scan.withoutPurged(block, row);
        if (kept == null || reclaimer.propose(new Transaction.ReplaceUndoBlock(block.key(), kept))) {
            scan.finish(block);
        }
    }
}
