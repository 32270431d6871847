package io.fluxkeeper.core.replica.blob;

import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.replica.contract.ReplicaEffect;
import io.fluxkeeper.core.replica.contract.ReplicaInput;
import io.fluxkeeper.core.value.BlobCondition;
import io.fluxkeeper.core.value.BlobRef;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The host's side of {@link ReplicaEffect.ReadBlob}: reads blobs in order, and pauses while a blob is being repaired.
 * The replica bounds the reads in flight. One thread reads; any thread may call {@link #add}.
 */
public final class BlobReader {
    private record Pending(ReplicaEffect.ReadBlob read, long hold) {}

    private final BlobFiles values;
    private final Consumer<ReplicaInput> mailbox;

    /** The queued reads, oldest first. Synchronize on the queue to access it. */
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();

    /** Whether the first pending read has found its blob damaged. */
    private boolean awaitsRepair;

    /** @param wakeUp called, on any thread, when {@link #readNext} may have work again */
    public BlobReader(BlobFiles values, Consumer<ReplicaInput> mailbox, Runnable wakeUp) {
        this.values = values;
        this.mailbox = mailbox;
        values.damage().reportTo((name, condition) -> {
            mailbox.accept(new ReplicaInput.BlobChecked(name, condition));
            wakeUp.run();
        });
    }

    /** Queues a read. Never waits for the disk. */
    public void add(ReplicaEffect.ReadBlob read) {
        Pending next = new Pending(read, values.holds().hold(read.name().zxid()));
        synchronized (pending) {
            pending.add(next);
        }
    }

    public boolean isIdle() {
        return first() == null;
    }

    private @Nullable Pending first() {
        synchronized (pending) {
            return pending.peek();
        }
    }

    /**
     * Performs the oldest pending read.
     *
     * @return whether a read completed; false if none is pending, or the oldest read is waiting for its blob to be
     *     repaired
     */
    public boolean readNext() throws IOException {
        Pending first = first();
        if (first == null) {
            return false;
        }
        BlobRef name = first.read.name();
        if (awaitsRepair && values.damage().conditionOf(name) == BlobCondition.DAMAGED) {
            return false;
        }
        boolean whole = values.read(name, first.read.into()) == BlobFiles.Found.WHOLE;
        awaitsRepair = !whole && values.damage().unreadable(name) == BlobCondition.DAMAGED;
        if (awaitsRepair) {
            return false;
        }
        synchronized (pending) {
            pending.remove();
        }
        values.holds().release(first.hold);
        long number = first.read.number();
        mailbox.accept(whole ? new ReplicaInput.BlobsRead(number) : new ReplicaInput.ReadFailed(number, name));
        return true;
    }

    /** Reads a blob for another peer; null if there is no intact local copy. A damaged copy is queued for repair. */
    public byte @Nullable [] readForPeer(BlobRef name) throws IOException {
        if (!values.isIndexed(name)) {
            return null;
        }
        byte[] value = new byte[name.length()];
        if (values.read(name, value) == BlobFiles.Found.WHOLE) {
            return value;
        }
        // This read has no hold, so compaction may have deleted the blob meanwhile.
        if (values.isIndexed(name) && values.damage().conditionOf(name) == BlobCondition.INTACT) {
            values.damage().unreadable(name);
        }
        return null;
    }
}
