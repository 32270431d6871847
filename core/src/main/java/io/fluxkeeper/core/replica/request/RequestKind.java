package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.OperatorPolicy.Action;
import io.fluxkeeper.core.tree.ZnodeTree;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@link RequestKinds}.
 *
 * @param audited whether the request's outcome goes to the audit log
 * @param read null unless the request is a {@link ClientRequest.ReadRequest}
 * @param path gives the request's first znode for logs and statistics, or an empty string
 * @param local whether a read-only connection may send the request
 * @param aboutPeer whether the reply needs facts that only the replica's host has
 */
public record RequestKind<Q extends ClientRequest>(
        Routes.Route<Q, ?> route,
        boolean audited,
        Cost<Q> cost,
        @Nullable Read<Q> read,
        Function<Q, String> path,
        Predicate<Q> local,
        Restriction<Q> restriction,
        boolean aboutPeer) {

    RequestKind(Routes.Route<Q, ?> route, boolean audited, Cost<Q> cost, @Nullable Read<Q> read) {
        this(route, audited, cost, read, request -> "", request -> false, (policy, request) -> null, false);
    }

    RequestKind<Q> at(Function<Q, String> first) {
        return new RequestKind<>(route, audited, cost, read, first, local, restriction, aboutPeer);
    }

    RequestKind<Q> localIf(Predicate<Q> allowed) {
        return new RequestKind<>(route, audited, cost, read, path, allowed, restriction, aboutPeer);
    }

    RequestKind<Q> alwaysLocal() {
        return localIf(request -> true);
    }

    RequestKind<Q> restricted(Restriction<Q> by) {
        return new RequestKind<>(route, audited, cost, read, path, local, by, aboutPeer);
    }

    RequestKind<Q> restrictedAs(Action action) {
        return restricted((policy, request) -> action);
    }

    RequestKind<Q> completedByHost() {
        return new RequestKind<>(route, audited, cost, read, path, local, restriction, true);
    }

    /** Gives the operator action that a request amounts to, or null. Writes are authorized by their operations instead. */
    public interface Restriction<Q> {
        @Nullable Action of(OperatorPolicy policy, Q request);
    }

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
