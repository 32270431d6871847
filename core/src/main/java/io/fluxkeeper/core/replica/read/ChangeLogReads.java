package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Routes blocks of the change log and the undo log from the store to the component that requested them. The server completes these reads in
 * order. Watches, history reads, reads of the past and purges each have at most one read in flight.
 */
public final class ChangeLogReads {
    private final Consumer<ReplicaEffect> out;
    private final ArrayDeque<Consumer<Map<String, byte[]>>> inFlight = new ArrayDeque<>();

    public ChangeLogReads(Consumer<ReplicaEffect> out) {
        this.out = out;
    }

    public void read(String fromKey, int bytesMax, Consumer<Map<String, byte[]>> then) {
        inFlight.add(then);
        out.accept(new ReplicaEffect.ReadChanges(fromKey, bytesMax));
    }

    public void completed(Map<String, byte[]> rows) {
        inFlight.remove().accept(rows);
    }
}
