package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.ReplicaContext;
import io.fluxkeeper.core.tree.ZnodeTree;
import io.fluxkeeper.core.znode.Identity;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The entry point for the reads of all protocols, so that no read escapes the ACL dry run. */
public final class Reads {
    private Reads() {}

    /** Executes a read for which the state is fresh enough. Returns null if the source sends the reply itself. */
    public static <C> @Nullable ServerReply execute(
            ReplicaContext context,
            ReadSource<C> source,
            C client,
            ClientRequest.ReadRequest request,
            List<Identity> identities) {
        context.aclDryRun.checkRead(request, identities);
        return definitionOf(request).execution().execute(source, client, request);
    }

    /** Whether the reply may exceed this size. */
    public static boolean mayExceed(ZnodeTree tree, ClientRequest.ReadRequest request, int bytes) {
        return definitionOf(request).estimate().mayExceed(tree, request, bytes);
    }

    private static RequestKind.Read<ClientRequest.ReadRequest> definitionOf(ClientRequest.ReadRequest request) {
        return Objects.requireNonNull(RequestKinds.of(request).read());
    }
}
