package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import org.jspecify.annotations.Nullable;

/** Deletes a subtree, children before parents, in as many transactions as it takes. Not thread-safe. */
final class RecursiveDelete {

    private final FluxkeeperClient client;
    private final BlockingClient service;
    private final ZnodePath top;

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

    /** Returns the point just before the first deletion; null if nothing has been deleted. */
    @Nullable Zxid before() {
        return before;
    }

    /** Whether a transaction after {@link #zxid} may have been applied without a response. */
    boolean isInFlight() {
        return inFlight;
    }

    void run() throws InterruptedException {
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
            } catch (RefusedException refused) {
                inFlight = false;
                throw refused;
            }
        }
    }
}
