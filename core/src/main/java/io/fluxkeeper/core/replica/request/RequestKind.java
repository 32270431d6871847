package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.tree.ZnodeTree;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@link RequestKinds}.
 *
 * @param audited whether the request's outcome goes to the audit log
 * @param read null unless the request is a {@link ClientRequest.ReadRequest}
 */
public record RequestKind<Q extends ClientRequest>(
        Routes.Route<Q, ?> route,
        boolean audited,
        Cost<Q> cost,
        @Nullable Read<Q> read) {
    /** A function of {@link DecodedCost}. */
    public interface Cost<Q> {
        int bytes(Q request, int identityBytes);
    }

    /** How a read is sized and answered. */
    public record Read<Q>(Estimate<Q> estimate, Execution<Q> execution) {}

    /** A function of {@link ReplyEstimate}. */
    interface Estimate<Q> {
        boolean mayExceed(ZnodeTree tree, Q request, int bytes);
    }

    /** A method of {@link ReadSource}. */
    interface Execution<Q> {
        <C> @Nullable ServerReply execute(ReadSource<C> source, C client, Q request);
    }
}
