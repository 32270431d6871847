package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ReadResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.Znode;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.ZnodePath;

/** Decides whether the reply to a read may exceed a given size, without examining more than that many bytes. */
final class ReplyEstimate {
    private ReplyEstimate() {}

    static boolean ofGetData(ZnodeTree tree, ClientRequest.GetData request, int bytes) {
        Znode znode = tree.get(request.path().value());
        return znode != null && znode.dataLength() > bytes;
    }

    static boolean ofChildren(ZnodeTree tree, ClientRequest.Children request, int bytes) {
        if (request.pin() != null) {
            return true;
        }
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

    static boolean ofGetAcl(ZnodeTree tree, ClientRequest.GetAcl request, int bytes) {
        Znode znode = tree.get(request.path().value());
        return znode != null && new ReadResult.Access(znode.acl(), znode.stat()).bytes() > bytes;
    }

    static boolean ofMultiRead(ZnodeTree tree, ClientRequest.MultiRead request, int bytes) {
        int each = bytes / request.reads().size() - ServerReply.READ_BYTES;
        return each < 0 || request.reads().stream().anyMatch(read -> Reads.mayExceed(tree, read.alone(), each));
    }

    static boolean ofListOwned(ZnodeTree tree, ClientRequest.ListOwned request, int bytes) {
        long total = 0;
        for (ZnodePath path : tree.ephemeralsOf(request.session())) {
            total += ServerReply.Owned.bytesOf(path);
            if (total > bytes) {
                return true;
            }
        }
        return false;
    }

    static boolean never(ZnodeTree tree, ClientRequest request, int bytes) {
        return false;
    }

    static boolean always(ZnodeTree tree, ClientRequest request, int bytes) {
        return true;
    }
}
