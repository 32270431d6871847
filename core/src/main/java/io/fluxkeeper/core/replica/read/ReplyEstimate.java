package io.fluxkeeper.core.replica.read;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.ZnodePath;

/** Decides whether the reply to a read may exceed a given size, without examining more than that many bytes. */
final class ReplyEstimate implements ClientRequest.Reader<Boolean> {
    private final ReplicaContext context;

    ReplyEstimate(ReplicaContext context) {
        this.context = context;
    }

    boolean mayExceed(ClientRequest.ReadRequest request, int bytes) {
        return request.readBy(this, bytes);
    }

    @Override
    public Boolean onGetData(ClientRequest.GetData request, int bytes) {
        Znode znode = context.state.tree().get(request.path().value());
        return znode != null && znode.dataLength() > bytes;
    }

    @Override
    public Boolean onExists(ClientRequest.Exists request, int bytes) {
        return false;
    }

    @Override
    public Boolean onChildren(ClientRequest.Children request, int bytes) {
        if (request.pin() != null) {
            return true;
        }
        ZnodeTree tree = context.state.tree();
        Znode parent = tree.get(request.path().value());
        if (parent == null) {
            return false;
        }
        Integer wanted = request.limit();
        int limit = wanted == null ? Integer.MAX_VALUE : wanted;
        ZnodeTree.Listing page = tree.children(request.path().value(), request.after(), limit, bytes);
        return (page.more() && page.names().size() < limit)
                || new ReadResult.ChildNames(page.names(), parent.stat()).bytes() > bytes;
    }

    @Override
    public Boolean onGetAcl(ClientRequest.GetAcl request, int bytes) {
        Znode znode = context.state.tree().get(request.path().value());
        return znode != null && new ReadResult.Access(znode.acl(), znode.stat()).bytes() > bytes;
    }

    @Override
    public Boolean onMultiRead(ClientRequest.MultiRead request, int bytes) {
        int each = bytes / request.reads().size() - ServerReply.READ_BYTES;
        return each < 0 || request.reads().stream().anyMatch(read -> mayExceed(read.alone(), each));
    }

    @Override
    public Boolean onListChildren(ClientRequest.ListChildren request, int bytes) {
        return true;
    }

    @Override
    public Boolean onListOwned(ClientRequest.ListOwned request, int bytes) {
        long total = 0;
        for (ZnodePath path : context.state.tree().ephemeralsOf(request.session())) {
            total += ServerReply.Owned.bytesOf(path);
            if (total > bytes) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Boolean onSync(ClientRequest.Sync request, int bytes) {
        return false;
    }
}
