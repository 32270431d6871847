package io.fluxkeeper.core.replica.context;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.consensus.Membership;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply.Refused;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lets a peer without a quorum answer reads from its stale state, on connections whose clients ask for that.
 *
 * <p>A read-only connection sees a single state, and is closed before that state changes. It never becomes an ordinary
 * connection, because its users were authenticated against accounts that may have been removed since.
 */
public final class ReadOnlyMode implements ReplicaProcessor {
    private static final String ENDED = "this peer has left read-only mode; connect again";

    private final ReplicaContext context;

    /** All read-only connections, until the host reports that they have closed. */
    private final Set<Long> connections = new HashSet<>();

    /** The read-only connections that may still read. */
    private final Set<Long> open = new TreeSet<>();

    private boolean wasActive;
    private LongConsumer dropWatches = connection -> {};

    ReadOnlyMode(ReplicaContext context) {
        this.context = context;
    }

    /** Sets the action that ends a connection's watches at once, before the host has closed it. */
    public void onClosing(LongConsumer action) {
        dropWatches = action;
    }

    public boolean isActive() {
        return whyInactive() == null;
    }

    private @Nullable String whyInactive() {
        if (!context.config.access().readOnlyMode()) {
            return "read-only mode is disabled on this peer; an operator can set readOnlyMode: true";
        }
        if (context.status.serving()
                || context.tick - context.notServingSinceTick
                        <= context.config.bounds().readWaitTicks()) {
            return "this peer is not in read-only mode, because it has a quorum or had one within replica.readWait";
        }
        boolean usable = context.state.isServable()
                && hasOwnState()
                && !context.shouldRedirectClients()
                && !context.loadingSnapshot;
        return usable && !context.shuttingDown ? null : "this peer has no state that it could serve without a quorum";
    }

    /** Whether the state is one that this ensemble has served, unlike that of a new, wiped or misplaced peer. */
    private boolean hasOwnState() {
        return context.everServed
                || context.status.membership() == Membership.FOUNDED
                        && context.state.applied().isAfter(Zxid.ZERO)
                        && context.config.ensemble().foreign().count() == 0;
    }

    /** Makes the connection read-only. Returns the error instead if that is not possible now. */
    public @Nullable Refused begin(long connection) {
        String why = isClosing(connection) ? ENDED : whyInactive();
        if (why != null) {
            return Refused.of(Zxid.ZERO, ErrorCode.NOT_SERVING, why);
        }
        connections.add(connection);
        open.add(connection);
        return null;
    }

    public boolean includes(long connection) {
        return !connections.isEmpty() && connections.contains(connection);
    }

    public boolean isClosing(long connection) {
        return includes(connection) && !open.contains(connection);
    }

    /** Returns the error if the connection is read-only and may not make this request; otherwise null. */
    public @Nullable Refused check(long connection, ClientRequest request, Predicate<ClientRequest> allowed) {
        if (!includes(connection)) {
            return null;
        }
        if (isClosing(connection)) {
            return Refused.of(context.state.applied(), ErrorCode.NOT_SERVING, ENDED);
        }
        return allowed.test(request)
                ? null
                : Refused.of(
                        context.state.applied(),
                        ErrorCode.READ_ONLY,
                        "this connection is read-only: it accepts only watches and reads that are not linearizable");
    }

    /** Closes all read-only connections. Call before the state changes. */
    public void closeAll() {
        if (open.isEmpty()) {
            return;
        }
        List<Long> closing = List.copyOf(open);
        open.clear();
        for (long connection : closing) {
            dropWatches.accept(connection);
            context.output.closeConnection(connection, ENDED);
        }
    }

    @Override
    public void leaderFound() {
        closeAll();
    }

    @Override
    public void tick() {
        boolean active = isActive();
        if (!active) {
            closeAll();
        }
        if (active != wasActive) {
            wasActive = active;
            context.output.warn(
                    active
                            ? "read-only mode has begun: without a quorum, clients that ask may read the state at zxid "
                                    + context.state.applied()
                            : "read-only mode has ended");
        }
    }

    @Override
    public void connectionClosed(long connection) {
        connections.remove(connection);
        open.remove(connection);
    }
}
