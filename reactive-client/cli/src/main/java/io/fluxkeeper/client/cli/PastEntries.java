package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperException;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.PastEntry;
import io.fluxkeeper.core.protocol.PastReach;
import io.fluxkeeper.core.protocol.PastZnode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What the commands that read the past have in common. */
final class PastEntries {
    /** The depth that includes a whole subtree. */
    static final int ALL_LEVELS = Integer.MAX_VALUE;

    private PastEntries() {}

    /** Returns the error that says why the entry does not describe its znode. Its status must not be {@code KNOWN}. */
    static RefusedException failure(PastEntry entry) {
        return new RefusedException(Objects.requireNonNull(entry.failure(Zxid.ZERO)));
    }

    /** Returns the znode of an entry that was read without changes, or throws its {@link #failure}. */
    static PastZnode znode(PastEntry entry) {
        PastZnode then = entry.then();
        if (then == null) {
            throw failure(entry);
        }
        return then;
    }

    /** Returns null if the entry does not describe its znode. */
    static @Nullable Stat stat(PastEntry entry) {
        PastZnode then = entry.then();
        return then == null ? null : then.stat();
    }

    /** Throws if a path without changes does not exist either, so that a mistyped path is not reported as unchanged. */
    static void requireExists(BlockingClient service, ZnodePath path) throws InterruptedException {
        if (service.awaitNullable(service.forReads().raw().exists(path.value())) == null) {
            throw new NoNodeException(ServerReply.Refused.at(
                    Zxid.ZERO, ErrorCode.NO_NODE, path.value(), path + " does not exist, and did not exist then"));
        }
    }

    /** Returns how far back the past of a subtree reaches, for a hint. Null if the ensemble cannot say. */
    static @Nullable PastReach reachIfKnown(BlockingClient service, ZnodePath path) throws InterruptedException {
        try {
            return service.await(service.forReads().pastReach(path.value()));
        } catch (FluxkeeperException unknown) {
            return null;
        }
    }
}
