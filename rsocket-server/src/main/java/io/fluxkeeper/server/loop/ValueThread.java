package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.ValueFiles;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.valuestore.UnreadableValueException;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Reads large values from the disk for the replica, in the order in which it asked. One that cannot be read ends this thread,
 * and with it the peer. Its queue has no bound of its own: the replica bounds what it has under way.
 */
public final class ValueThread implements PlainThread.Work {
    private record Asked(ReplicaEffect.ReadValue read, long hold) {}

    private final ValueFiles values;
    private final Mailbox mailbox;
    private final Timer reads;
    private final PlainThread thread;

    /** Put by the replica's thread, taken by this one. */
    private final ConcurrentLinkedQueue<Asked> queue = new ConcurrentLinkedQueue<>();

    public ValueThread(ValueFiles values, Mailbox mailbox, PeerMeters meters, PeerFailure failure) {
        this.values = values;
        this.mailbox = mailbox;
        this.reads = meters.timer("fluxkeeper.values.read", "Reading a large value that was not in the cache");
        meters.gauge(
                "fluxkeeper.values.bytes",
                "What the files of large values take beside the journal",
                values::retiredBytes);
        thread = new PlainThread("fluxkeeper-values", this, failure);
    }

    public void start() {
        thread.start();
    }

    /** Called on the replica's thread; never blocks. */
    void read(ReplicaEffect.ReadValue read) {
        queue.add(new Asked(read, values.holds().hold(read.name().zxid())));
        thread.wake();
    }

    /** Likewise. */
    void entriesForgotten(Zxid upTo) {
        values.holds().entriesForgotten(upTo);
    }

    /** What waits is not read any more. */
    public CompletableFuture<Void> stop() {
        thread.stop();
        return thread.ended();
    }

    @Override
    public long turn() throws IOException {
        Asked asked = queue.poll();
        if (asked == null) {
            return PlainThread.UNTIL_WOKEN;
        }
        long start = System.nanoTime();
        if (values.read(asked.read.name(), asked.read.into()) != ValueFiles.Found.WHOLE) {
            throw new UnreadableValueException(asked.read.name());
        }
        values.holds().release(asked.hold);
        reads.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        mailbox.internal(new ReplicaInput.ValuesRead(asked.read.number()));
        return 0;
    }
}
