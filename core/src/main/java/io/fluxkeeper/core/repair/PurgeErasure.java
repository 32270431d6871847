package io.fluxkeeper.core.repair;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.journal.BlobFiles;
import io.fluxkeeper.core.journal.PurgedFiles;
import io.fluxkeeper.core.store.StateDelta;
import io.fluxkeeper.core.store.StateMeta;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Removes purged data from a peer's files: rewrites the state file, waits until the journal is trimmed, and compacts the blob files.
 * Each of those mechanisms keeps its own rules for what may be deleted. Runs on the store's thread.
 */
public final class PurgeErasure {
    /** The copy of the state file must leave room for this many journal segments. */
    private static final int SPARE_SEGMENTS = 16;

    /**
     * @param purge the last transaction that removed purged data from the state
     * @param firstCleanBatch a journal batch after that transaction, which begins a segment
     */
    public record Request(Zxid purge, long firstCleanBatch) {}

    public enum Status {
        WAITING,
        /** The host must commit the store and report the checkpoint, which lets the replica trim the journal. */
        NEEDS_CHECKPOINT,
        /** The in-memory log still refers to blobs in the old files. */
        NEEDS_LOG_TRIM,
        /** The host must start a round of blob compaction. */
        NEEDS_COMPACTION,
        ERASED,
        /** An earlier run of this peer has done the work. */
        ALREADY_ERASED
    }

    private enum Stage {
        START,
        STATE_FILE,
        JOURNAL,
        LOG,
        BLOBS
    }

    private final Consumer<String> warnings;
    private @Nullable Request current;
    private Stage stage = Stage.START;
    private List<String> reported = List.of();

    public PurgeErasure(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Advances by one short step. A different request starts again. The store must have been given the rows of the purge. */
    public Status step(Request request, SelfRepairingStore store, BlobFiles blobs) throws IOException {
        PurgedFiles files = blobs.purged();
        if (files.isErased(request.purge())) {
            return Status.ALREADY_ERASED;
        }
        if (!request.equals(current)) {
            current = request;
            stage = Stage.START;
        }
        if (store.isRewriting()) {
            return Status.WAITING;
        }
        return switch (stage) {
            case START -> {
                stage = store.tryRewrite(SPARE_SEGMENTS * blobs.fileBytes()) ? Stage.STATE_FILE : Stage.START;
                yield Status.WAITING;
            }
            case STATE_FILE -> {
                stage = Stage.JOURNAL;
                yield checkpoint(store);
            }
            case JOURNAL -> files.hasBatchBefore(request.firstCleanBatch()) ? checkpoint(store) : markBlobFiles(files);
            case LOG -> awaitLog(files);
            case BLOBS -> finish(request, files);
        };
    }

    /** Whether only blob files are left, which takes further rounds of compaction. */
    public boolean awaitsCompaction() {
        return stage == Stage.BLOBS;
    }

    /** The journal keeps what follows the previous checkpoint, and an idle peer would never write another. */
    private static Status checkpoint(SelfRepairingStore store) throws IOException {
        StateMeta same = store.stagedMeta();
        store.stage(new StateDelta(same.applied(), same.chain(), same.digest(), List.of()));
        return Status.NEEDS_CHECKPOINT;
    }

    private Status markBlobFiles(PurgedFiles files) throws IOException {
        List<String> setAside = files.setAside();
        if (setAside.isEmpty()) {
            files.markBlobFiles();
            stage = Stage.LOG;
            return awaitLog(files);
        }
        if (!setAside.equals(reported)) {
            reported = setAside;
            warnings.accept("Purged data may remain in " + String.join(", ", setAside)
                    + ", and in the large values that they refer to."
                    + " Delete these files once you have checked that no data is missing");
        }
        return Status.WAITING;
    }

    private Status awaitLog(PurgedFiles files) {
        if (files.logNeedsMarkedFiles()) {
            return Status.NEEDS_LOG_TRIM;
        }
        stage = Stage.BLOBS;
        return Status.NEEDS_COMPACTION;
    }

    /** If a reader or a full disk has made compaction skip a file, a later round tries again. */
    private Status finish(Request request, PurgedFiles files) throws IOException {
        if (files.hasMarkedFiles()) {
            return Status.WAITING;
        }
        files.recordErased(request.purge());
        stage = Stage.START;
        return Status.ERASED;
    }
}
