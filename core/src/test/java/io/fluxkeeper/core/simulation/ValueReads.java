package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.ValueFiles;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.valuestore.UnreadableValueException;
import java.util.ArrayDeque;
import java.util.SplittableRandom;

/** The reader of large values of one process: one after the other, each in its own time. */
final class ValueReads {
    private record Asked(ReplicaEffect.ReadValue read, long hold) {}

    private final SimulatedPeer peer;
    private final ValueFiles values;
    private final SplittableRandom random;
    private final ArrayDeque<Asked> asked = new ArrayDeque<>();

    ValueReads(SimulatedPeer peer, ValueFiles values, SplittableRandom random) {
        this.peer = peer;
        this.values = values;
        this.random = random;
    }

    boolean areUnderWay() {
        return !asked.isEmpty();
    }

    void read(ReplicaEffect.ReadValue read) {
        asked.add(new Asked(read, values.holds().hold(read.name().zxid())));
        if (asked.size() == 1) {
            goOn();
        }
    }

    void entriesForgotten(Zxid upTo) {
        values.holds().entriesForgotten(upTo);
    }

    private void goOn() {
        peer.later(random.nextInt(random.nextInt(100) == 0 ? 100 : 2), () -> {
            Asked first = asked.remove();
            if (values.read(first.read.name(), first.read.into()) != ValueFiles.Found.WHOLE) {
                throw new UnreadableValueException(first.read.name());
            }
            values.holds().release(first.hold);
            peer.take(new ReplicaInput.ValuesRead(first.read.number()));
            if (areUnderWay()) {
                goOn();
            }
        });
    }
}
