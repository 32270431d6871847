package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.Invariant;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.FifoRequest;
import io.fluxkeeper.core.state.StateMachine;
import io.fluxkeeper.core.tree.EffectiveIdentities;
import io.fluxkeeper.core.tree.SubtreeSnapshot;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.znode.AccessRules;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.Users;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;

/** Answers the ZooKeeper queries that have no equivalent in the native API. */
public final class ZooKeeperQueries {
    /**
     * The maximum number of descendants that the replica counts directly. Counting more would block the replica for too
     * long, so a larger subtree is counted outside the replica, from a {@code SubtreeSnapshot}.
     */
    static final int COUNTED_MAX = 10_000;

    /**
     * The maximum size of a child listing that is built in memory, which is what ZooKeeper's client accepts by default.
     * A larger listing is streamed from a {@code SubtreeSnapshot}. A streamed listing is always too large to use the
     * part of the response budget that is reserved for small responses.
     */
    public static final int LISTED_BYTES_MAX = 1 << 20;

    private ZooKeeperQueries() {}

    /** Lists all children, since ZooKeeper's protocol has no pagination. */
    public static ServerReply children(StateMachine state, ClientRequest.Children request, List<Identity> identities) {
        ServerReply reply = state.read(request, LISTED_BYTES_MAX, identities);
        if (!(reply instanceof ServerReply.Refused refused) || refused.code() != ErrorCode.REPLY_TOO_LARGE) {
            return reply;
        }
        String path = request.path().value();
        Znode parent = Invariant.present(state.tree().get(path), "%s has children but does not exist", path);
        SubtreeSnapshot<String> names = state.tree().snapshotChildren(path);
        return new ServerReply.StreamedNames(
                state.applied(), names.results(), parent.stat(), chargeFor(names), names.retainedBytes());
    }

    /**
     * Returns the bytes that a subtree snapshot counts against the response budget. The result is at least a
     * connection's whole allowance, so that a connection holds only one snapshot at a time.
     */
    private static long chargeFor(SubtreeSnapshot<?> snapshot) {
        return Math.max(snapshot.heapBytes(), ResponseBudget.CONNECTION_BYTES_MAX);
    }

    /** @param strict whether a count omits what lies below unreadable znodes */
    public static ServerReply answer(
            StateMachine state,
            SessionId session,
            List<Identity> identities,
            FifoRequest.LookUp lookUp,
            boolean strict) {
        return switch (lookUp.subject()) {
            case DESCENDANTS -> descendants(state, lookUp.path(), identities, strict);
            case EPHEMERALS -> ephemerals(state, session, lookUp.path());
        };
    }

    /**
     * Counts the descendants that the client could list. For the root, counts all znodes, since the peer's status shows
     * that total to every client anyway.
     */
    private static ServerReply descendants(StateMachine state, String path, List<Identity> identities, boolean strict) {
        boolean isUserPath = Users.isWithin(path);
        if (!isUserPath && state.tree().get(path) == null) {
            return noNode(state, path);
        }
        ServerReply denied = state.checkRead(new ZnodePath(isUserPath ? Users.PATH : path), Acl.READ, identities);
        if (denied != null) {
            return denied;
        }
        if (state.tree().get(path) == null) {
            return noNode(state, path);
        }
        List<Identity> reader = EffectiveIdentities.of(identities, state.tree());
        boolean enforced = strict && state.enforcesAcls();
        int count = state.tree()
                .descendants(path, COUNTED_MAX, znode -> AccessRules.allow(znode.acl(), Acl.READ, reader, enforced));
        if (count <= COUNTED_MAX || path.equals(ZnodePath.ROOT.value())) {
            return new ServerReply.Counted(state.applied(), count);
        }

        SubtreeSnapshot<Integer> parts =
                state.tree().snapshotDescendants(path, acl -> AccessRules.allow(acl, Acl.READ, reader, enforced));
        return new ServerReply.StreamedCount(state.applied(), parts.results(), chargeFor(parts), parts.retainedBytes());
    }

    private static ServerReply ephemerals(StateMachine state, SessionId session, String prefix) {
        List<String> owned = state.tree().ephemeralsOf(session).stream()
                .map(ZnodePath::value)
                .filter(path -> path.startsWith(prefix))
                .toList();
        return new ServerReply.Paths(state.applied(), owned);
    }

    private static ServerReply noNode(StateMachine state, String path) {
        return refused(state, ErrorCode.NO_NODE, path, "does not exist");
    }

    private static ServerReply refused(StateMachine state, ErrorCode code, String path, String why) {
        return ServerReply.Refused.at(state.applied(), code, path, path + " " + why);
    }
}
