package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Deletes a subtree, children before parents, in transactions of up to {@link #BATCH_COUNT} znodes. Not thread-safe.
 *
 * <p>If the ensemble does not support subtree deletion, the client streams the subtree while deleting it, so memory use
 * does not depend on the subtree's size. Znodes created in the meantime are deleted in another pass.
 */
final class RecursiveDelete {
    /** Znodes per transaction. */
    private static final int BATCH_COUNT = ClientRequest.MULTI_OPERATIONS_MAX;

    /** The limit on the total length of the paths in one transaction. It is well below the maximum request size. */
    private static final int BATCH_CHARACTERS = 256 << 10;

    /** The maximum number of passes if new znodes keep appearing. */
    private static final int PASSES_MAX = 10;

    private final FluxkeeperClient client;
    private final BlockingClient service;
    private final ZnodePath top;

    /** The stack of znodes whose descendants are still being read, with the subtree's root at the bottom. */
    private final Deque<ZnodePath> open = new ArrayDeque<>();

    private final List<ZnodePath> batch = new ArrayList<>();
    private int batchCharacters;
    private boolean topIsGone;
    private long deleted;
    private Zxid zxid = Zxid.ZERO;
    private @Nullable Zxid before;
    private boolean inFlight;

    RecursiveDelete(FluxkeeperClient client, BlockingClient service, ZnodePath top) {
        this.client = client;
        this.service = service;
        this.top = top;
    }

    /** How many znodes have been deleted so far. */
    long deleted() {
        return deleted;
    }

    /** Returns the zxid of the last deletion. */
    Zxid zxid() {
        return zxid;
    }

    /** Returns the point just before the first deletion; null on an ensemble too old to delete subtrees, which cannot revert. */
    @Nullable Zxid before() {
        return before;
    }

    /** Whether a transaction after {@link #zxid} may have been applied without a response. */
    boolean isInFlight() {
        return inFlight;
    }

    /** Deletes the subtree. Returns false if it gave up because new znodes keep appearing. */
    boolean run() throws InterruptedException {
        if (deleteOnServer()) {
            return true;
        }
        requireRootExists();
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            boolean any = deleteOnce();
            if (topIsGone || !any) {
                return true;
            }
        }
        return false;
    }

    /**
     * Deletes the subtree with server-side subtree deletion.
     *
     * @return false if the ensemble does not support subtree deletion
     */
    private boolean deleteOnServer() throws InterruptedException {
        boolean more = true;
        while (more) {
            service.begin();
            try {
                inFlight = true;
                ServerReply.SubtreeDeleted done =
                        service.awaitWrite(client.raw().deleteSubtree(top.value(), false));
                inFlight = false;
                deleted += done.deleted();
                zxid = done.zxid();
                before = before == null ? new Zxid(zxid.value() - 1) : before;
                more = done.more();
            } catch (NoNodeException gone) {
                inFlight = false;
                if (zxid.equals(Zxid.ZERO)) {
                    throw gone;
                }
                more = false; // another client deleted the rest of the subtree
            } catch (BadRequestException refused) {
                if (Failures.isUnsupported(refused)) {
                    return false;
                }
                throw refused;
            } catch (RefusedException refused) {
                inFlight = false;
                throw refused;
            }
        }
        return true;
    }

    /**
     * Throws if the subtree's root does not exist. The read is linearizable, which forces the connected peer to catch
     * up. Otherwise a lagging peer could list only part of the subtree in the pass that follows.
     */
    private void requireRootExists() throws InterruptedException {
        ServerReply.Existence found = service.await(client.raw().existence(top.value(), Freshness.linearizable()));
        if (found.stat() == null && deleted == 0) {
            throw new NoNodeException(
                    ServerReply.Refused.at(found.zxid(), ErrorCode.NO_NODE, top.value(), top + " does not exist"));
        }
    }

    /** Makes one deletion pass over the subtree, and returns whether it found any znode. */
    private boolean deleteOnce() throws InterruptedException {
        boolean any = false;
        try (BlockingFluxIterator<TreeEvent> shown = new BlockingFluxIterator<>(state(), BATCH_COUNT)) {
            while (shown.hasNext()) {
                TreeEvent event = shown.next();
                if (event instanceof TreeEvent.Present znode) {
                    any = true;
                    completeUpTo(znode.path());
                    open.push(znode.path());
                } else if (event instanceof TreeEvent.Reset) {
                    open.clear(); // the stream restarts from the root of the subtree
                }
            }
        }
        while (!open.isEmpty()) {
            add(open.pop());
        }
        flush();
        return any;
    }

    private Flux<TreeEvent> state() {
        return client.observe(new ObserveSpec(top, null, false)).takeUntil(TreeEvent.Exact.class::isInstance);
    }

    /**
     * Moves every znode that is not an ancestor of {@code next} from the stack to the delete batch. Znodes arrive in
     * path order, so all descendants of those znodes have already been read.
     */
    private void completeUpTo(ZnodePath next) throws InterruptedException {
        while (!open.isEmpty() && !open.element().contains(next)) {
            add(open.pop());
        }
    }

    private void add(ZnodePath znode) throws InterruptedException {
        batch.add(znode);
        batchCharacters += znode.value().length();
        if (batch.size() == BATCH_COUNT || batchCharacters >= BATCH_CHARACTERS) {
            flush();
        }
    }

    /** Deletes the batch, skipping znodes that are already deleted or have new children. */
    private void flush() throws InterruptedException {
        while (!batch.isEmpty()) {
            try {
                service.begin();
                List<Operation> deletions = batch.stream()
                        .<Operation>map(znode -> new Operation.Delete(znode, Operation.ANY_VERSION))
                        .toList();
                ServerReply.MultiDone done = service.awaitWrite(client.raw().multi(deletions));
                deleted += batch.size();
                topIsGone |= batch.contains(top);
                zxid = done.zxid();
                batch.clear();
            } catch (RefusedException refused) {
                skipRejected(refused);
            }
        }
        batchCharacters = 0;
    }

    private void skipRejected(RefusedException refused) {
        Integer failed = refused.failedOperation();
        if (failed == null || failed >= batch.size()) {
            throw refused;
        }
        ZnodePath znode = batch.get(failed);
        if (refused.code() == ErrorCode.NO_NODE) {
            batch.remove(znode);
        } else if (refused.code() == ErrorCode.NOT_EMPTY) {
            batch.removeIf(other -> other.contains(znode)); // skip the znode and its ancestors
        } else {
            throw refused;
        }
    }
}
