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
import reactor.core.publisher.Flux;

/**
 * Deletes a znode and everything below it, children before parents, in transactions of up to {@link #BATCH_COUNT} znodes.
 * For one thread.
 *
 * <p>If the ensemble cannot do this by itself, it reads the tree while deleting it, so that memory use does not depend on
 * its size. Znodes created in the meantime are deleted in another pass.
 */
final class SubtreeDeletion {
    /** Znodes per transaction. */
    private static final int BATCH_COUNT = ClientRequest.MULTI_OPERATIONS_MAX;

    /** Characters of their paths, to stay well below the longest request a peer accepts. */
    private static final int BATCH_CHARACTERS = 256 << 10;

    /** How often to start over because of new znodes. */
    private static final int PASSES_MAX = 10;

    private final FluxkeeperClient client;
    private final Service service;
    private final ZnodePath top;

    /** Znodes whose descendants are still being read; the top is the last. */
    private final Deque<ZnodePath> open = new ArrayDeque<>();

    private final List<ZnodePath> batch = new ArrayList<>();
    private int batchCharacters;
    private boolean topIsGone;
    private long deleted;
    private Zxid zxid = Zxid.ZERO;

    SubtreeDeletion(FluxkeeperClient client, Service service, ZnodePath top) {
        this.client = client;
        this.service = service;
        this.top = top;
    }

    /** How many znodes have been deleted so far. */
    long deleted() {
        return deleted;
    }

    /** The last transaction. */
    Zxid zxid() {
        return zxid;
    }

    /** @return whether the top is gone; if not, new znodes keep appearing below it */
    boolean run() throws InterruptedException {
        if (deleteThere()) {
            return true;
        }
        requireTop();
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            boolean any = deleteOnce();
            if (topIsGone || !any) {
                return true;
            }
        }
        return false;
    }

    /** @return false if the ensemble cannot */
    private boolean deleteThere() throws InterruptedException {
        boolean more = true;
        while (more) {
            service.begin();
            try {
                ServerReply.SubtreeDeleted done = service.awaitWrite(client.deleteSubtree(top.value(), false));
                deleted += done.deleted();
                zxid = done.zxid();
                more = done.more();
            } catch (NoNodeException gone) {
                if (zxid.equals(Zxid.ZERO)) {
                    throw gone;
                }
                more = false; // others have deleted the rest
            } catch (BadRequestException refused) {
                if (Failures.isUnknownThere(refused)) {
                    return false;
                }
                throw refused;
            }
        }
        return true;
    }

    /** A peer that lags behind might not have all of the subtree yet. */
    private void requireTop() throws InterruptedException {
        ServerReply.Existence found = service.await(client.existence(top.value(), Freshness.linearizable()));
        if (found.stat() == null && deleted == 0) {
            throw new NoNodeException(
                    ServerReply.Refused.at(found.zxid(), ErrorCode.NO_NODE, top.value(), top + " does not exist"));
        }
    }

    /** @return whether there was anything to delete */
    private boolean deleteOnce() throws InterruptedException {
        boolean any = false;
        try (Pulled<TreeEvent> shown = new Pulled<>(state(), BATCH_COUNT)) {
            while (shown.hasNext()) {
                TreeEvent event = shown.next();
                if (event instanceof TreeEvent.Present znode) {
                    any = true;
                    completeUpTo(znode.path());
                    open.push(znode.path());
                } else if (event instanceof TreeEvent.Reset) {
                    open.clear(); // the state is read again from the start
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

    /** Znodes arrive in the order of their paths, so one that does not contain the next is complete. */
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

    /** Skips znodes that are gone already, and those that have new children. */
    private void flush() throws InterruptedException {
        while (!batch.isEmpty()) {
            try {
                service.begin();
                List<Operation> deletions = batch.stream()
                        .<Operation>map(znode -> new Operation.Delete(znode, Operation.ANY_VERSION))
                        .toList();
                ServerReply.MultiDone done = service.awaitWrite(client.multi(deletions));
                deleted += batch.size();
                topIsGone |= batch.contains(top);
                zxid = done.zxid();
                batch.clear();
            } catch (RefusedException refused) {
                leaveOut(refused);
            }
        }
        batchCharacters = 0;
    }

    private void leaveOut(RefusedException refused) {
        Integer failed = refused.failedOperation();
        if (failed == null || failed >= batch.size()) {
            throw refused;
        }
        ZnodePath znode = batch.get(failed);
        if (refused.code() == ErrorCode.NO_NODE) {
            batch.remove(znode);
        } else if (refused.code() == ErrorCode.NOT_EMPTY) {
            batch.removeIf(other -> other.contains(znode)); // and its ancestors
        } else {
            throw refused;
        }
    }
}
