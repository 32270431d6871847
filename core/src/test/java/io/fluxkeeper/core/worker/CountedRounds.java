package io.fluxkeeper.core.worker;

import io.fluxkeeper.core.store.StateChunk;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import io.fluxkeeper.core.store.StateSalvage;
import io.fluxkeeper.core.store.StateStore;
import io.fluxkeeper.core.store.StateTable;
import io.fluxkeeper.core.store.StateVisitor;

/** A store that only counts its rounds of blob compaction. */
final class CountedRounds implements StateStore {
    /** The steps of each round. */
    int roundSteps;

    /** The size of the rows that a round reads. */
    long roundBytes;

    int rounds;
    int stepsLeft;

    @Override
    public boolean reclaimStep(boolean force) {
        if (stepsLeft > 0) {
            stepsLeft--;
        } else if (force) {
            rounds++;
            stepsLeft = roundSteps;
        }
        return stepsLeft > 0;
    }

    @Override
    public long reclaimCost() {
        return roundBytes;
    }

    @Override
    public StateMeta meta() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void load(StateVisitor visitor) {
        throw new UnsupportedOperationException();
    }

    @Override
    public StateChunk read(StateTable table, String fromKey, int bytesMax) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void stage(StateDelta delta) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long uncommittedBytes() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void commit() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Pin pin() {
        throw new UnsupportedOperationException();
    }

    @Override
    public StateSalvage salvage() {
        throw new UnsupportedOperationException();
    }

    @Override
    public String fileName() {
        throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
        throw new UnsupportedOperationException();
    }
}
