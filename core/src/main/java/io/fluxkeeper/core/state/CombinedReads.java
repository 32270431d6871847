package io.fluxkeeper.core.state;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaPaths;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** Reads several znodes from the same state. Each read succeeds or fails independently. */
final class CombinedReads {
    private final StateMachine state;
    private final List<Identity> identities;

    /** @param identities the reader's authenticated identities */
    CombinedReads(StateMachine state, List<Identity> identities) {
        this.state = state;
        this.identities = identities;
    }

    /**
     * Executes a multi-read.
     *
     * @param bytesMax the size limit for all results together; a read that does not fit is rejected
     */
    ServerReply all(ClientRequest.MultiRead request, int bytesMax) {
        List<ReadResult> results = new ArrayList<>(request.reads().size());
        ReadAllowance allowance = new ReadAllowance(state, bytesMax, identities);
        for (ReadOperation read : request.reads()) {
            results.add(ReadResult.of(allowance.read(read.alone())));
        }
        return new ServerReply.ManyRead(state.applied(), results);
    }

    /**
     * Returns a page of an existing znode's children.
     *
     * @param bytesMax the size limit for the page; at least one child is listed, so that paging makes progress
     */
    ServerReply list(ClientRequest.ListChildren request, Stat parent, int bytesMax) {
        Integer limit = request.limit();
        ZnodeTree.Listing names = state.tree()
                .children(
                        request.path().value(),
                        request.after(),
                        limit == null ? ClientRequest.CHILDREN_LIMIT_MAX : limit,
                        bytesMax);
        List<ListedChild> children = new ArrayList<>();
        long bytes = 0;
        for (String name : names.names()) {
            ListedChild child = child(request.path(), name, request.data(), bytesMax);
            bytes += ServerReply.Listed.bytesOf(child);
            if (bytes > bytesMax && !children.isEmpty()) {
                return new ServerReply.Listed(state.applied(), children, true, parent);
            }
            children.add(child);
        }
        return new ServerReply.Listed(state.applied(), children, names.more(), parent);
    }

    /** Returns a page of a session's ephemeral znodes. At least one is listed, so that paging makes progress. */
    ServerReply owned(ClientRequest.ListOwned request, int bytesMax) {
        SortedSet<ZnodePath> owned = state.tree().ephemeralsOf(request.session());
        ZnodePath after = request.after();
        List<ZnodePath> paths = new ArrayList<>();
        long bytes = 0;
        for (ZnodePath path : after == null ? owned : owned.tailSet(after)) {
            bytes += ServerReply.Owned.bytesOf(path);
            if (bytes > bytesMax && !paths.isEmpty()) {
                return new ServerReply.Owned(state.applied(), paths, true);
            }
            if (!path.equals(after)) {
                paths.add(path);
            }
        }
        return new ServerReply.Owned(state.applied(), paths, false);
    }

    private ListedChild child(ZnodePath parent, String name, boolean withData, int bytesMax) {
        ZnodePath path = parent.child(name);
        if (QuotaPaths.usedIn(path.value()) != null) { // quota usage is computed on each read
            ServerReply use = state.read(new ClientRequest.GetData(path, ReadStamp.NONE), bytesMax, identities);
            return use instanceof ServerReply.Data data
                    ? new ListedChild(name, withData ? data.data() : null, data.stat())
                    : new ListedChild(name, null, null);
        }
        Znode znode = state.tree().get(path.value());
        if (znode == null || !state.mayRead(znode, identities)) {
            return new ListedChild(name, null, null);
        }
        Stat stat = znode.stat();
        return new ListedChild(
                name,
                withData && stat.dataLength() <= bytesMax
                        ? state.tree().values().of(znode)
                        : null,
                stat);
    }
}
