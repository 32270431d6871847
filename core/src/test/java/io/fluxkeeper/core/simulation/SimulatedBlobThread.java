package io.fluxkeeper.core.simulation;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.replica.blob.BlobReader;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.simulation.check.Violation;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.util.SplittableRandom;

/** The blob thread of one process. Reads and repairs of blobs each complete after a simulated delay. */
final class SimulatedBlobThread {
    private final Simulation simulation;
    private final SimulatedPeer peer;
    private final BlobFiles values;
    private final SplittableRandom random;
    private final BlobReader reader;
    private boolean scheduled;

    SimulatedBlobThread(Simulation simulation, SimulatedPeer peer, BlobFiles values, SplittableRandom random) {
        this.simulation = simulation;
        this.peer = peer;
        this.values = values;
        this.random = random;
        this.reader = new BlobReader(values, this::report, this::schedule);
    }

    BlobFiles files() {
        return values;
    }

    boolean areUnderWay() {
        return !reader.isIdle();
    }

    boolean areIntact() {
        return values.damage().count(BlobCondition.DAMAGED) + values.damage().count(BlobCondition.LOST) == 0;
    }

    private void report(ReplicaInput input) {
        if (input instanceof ReplicaInput.BlobChecked checked) {
            peer.event(checked.name().zxid(), checked::toString);
            if (checked.condition() != BlobCondition.INTACT
                    && !peer.isDamaged()
                    && !simulation.corruption().isUnderWay()) {
                throw new Violation("values are kept", "%s has a sound disk and reports %s", peer.id, checked);
            }
        }
        peer.take(input);
    }

    void read(ReplicaEffect.ReadBlob read) {
        reader.add(read);
        schedule();
    }

    void entriesForgotten(Zxid upTo) {
        values.holds().logTrimmed(upTo);
    }

    private void schedule() {
        if (scheduled || reader == null || reader.isIdle()) {
            return;
        }
        scheduled = true;
        peer.later(random.nextInt(random.nextInt(100) == 0 ? 100 : 2), () -> {
            boolean hasRead = reader.readNext();
            scheduled = false;
            if (hasRead) {
                schedule();
            }
        });
    }

    void fetch(ReplicaEffect.FetchBlobs fetch) {
        peer.later(1 + random.nextInt(20), () -> {
            if (simulation.network().isUp(peer.id, fetch.from(), fetch.link())
                    && simulation.peer(fetch.from()).isUp()) {
                copy(fetch, simulation.peer(fetch.from()).values().reader);
            }
            peer.take(new ReplicaInput.FetchEnded());
        });
    }

    private void copy(ReplicaEffect.FetchBlobs fetch, BlobReader from) throws IOException {
        try (BlobWriter writer = values.writer()) {
            for (BlobRef name : fetch.names()) {
                byte[] value = from.readForPeer(name);
                if (value != null) {
                    writer.add(name, value);
                }
            }
            writer.publish();
        }
    }

    void giveUp(ReplicaEffect.DeclareBlobsLost lost) {
        peer.later(random.nextInt(2), () -> lost.names().forEach(values.damage()::markLostIfDamaged));
    }
}
