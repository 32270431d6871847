package io.fluxkeeper.server.loop;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.BlobWriter;
import io.fluxkeeper.core.journal.DamagedBlobs;
import io.fluxkeeper.core.replica.blob.BlobReader;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads blobs from disk for the replica and for other peers, and stores repaired blobs. */
public final class BlobThread implements BlobTasks, WorkerThread.Work {
    private static final Logger LOG = LoggerFactory.getLogger(BlobThread.class);

    private final BlobFiles values;
    private final BlobReader reader;
    private final Timer reads;
    private final WorkerThread thread;

    /**
     * The queued tasks. The queue needs no limit, because each link has at most one flow-controlled blob fetch in each
     * direction.
     */
    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    public BlobThread(BlobFiles values, Mailbox mailbox, PeerMeters meters, PeerFailure failure) {
        this.values = values;
        this.reads = meters.timer("fluxkeeper.values.read", "Time to read a large value that was not in the cache");
        meters.gauge(
                "fluxkeeper.values.bytes",
                "Disk space used by files of large values, in addition to the journal",
                values::retiredBytes);
        DamagedBlobs damage = values.damage();
        meters.gauge(
                "fluxkeeper.values.damaged",
                "Large values that are being fetched from other peers",
                () -> damage.count(BlobCondition.DAMAGED));
        meters.gauge(
                "fluxkeeper.values.lost",
                "Damaged large values with no intact copy on any reachable peer",
                () -> damage.count(BlobCondition.LOST));
        meters.counter(
                "fluxkeeper.values.repaired",
                "Damaged large values that were replaced by an intact copy from another peer",
                damage::repairedCount);
        thread = new WorkerThread("fluxkeeper-values", this, failure);
        reader = new BlobReader(values, mailbox::internal, thread::wake);
    }

    public void start() {
        thread.start();
    }

    /** Queues a blob read. Called on the replica's thread; never blocks. */
    void read(ReplicaEffect.ReadBlob read) {
        reader.add(read);
        thread.wake();
    }

    /**
     * Records that the in-memory log no longer refers to the blobs of the entries up to this zxid. Called on the
     * replica's thread; never blocks.
     */
    void entriesForgotten(Zxid upTo) {
        values.holds().logTrimmed(upTo);
    }

    /** Marks damaged blobs as lost, and logs an error. Called on the replica's thread; never blocks. */
    void declareLost(ReplicaEffect.DeclareBlobsLost lost) {
        execute(() -> {
            lost.names().forEach(values.damage()::markLostIfDamaged);
            LOG.error(
                    "No reachable peer has an intact copy of {}. Start the peers that are down. If none has a"
                            + " copy, set or delete these znodes, or recover them from a backup",
                    lost.description());
        });
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        thread.wake();
    }

    @Override
    public byte @Nullable [] readForPeer(BlobRef name) throws IOException {
        return reader.readForPeer(name);
    }

    @Override
    public BlobWriter writer() {
        return values.writer();
    }

    /** Stops the thread. Pending reads are dropped. */
    public CompletableFuture<Void> stop() {
        thread.stop();
        return thread.ended();
    }

    @Override
    public long runOnce() throws IOException {
        Runnable task = tasks.poll();
        if (task != null) {
            task.run();
        }
        long start = System.nanoTime();
        boolean hasRead = reader.readNext();
        if (hasRead) {
            reads.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        }
        return hasRead || task != null ? 0 : WorkerThread.UNTIL_WOKEN;
    }
}
