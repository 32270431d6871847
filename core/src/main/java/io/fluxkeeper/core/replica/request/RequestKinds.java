package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.replica.context.OperatorPolicy;
import io.fluxkeeper.core.replica.context.OperatorPolicy.Action;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Defines how a peer treats the requests of each route. The visitors of {@link ClientRequest} cannot require that of a
 * new kind, because they are released API and must not gain abstract methods.
 */
public final class RequestKinds {
    static final List<RequestKind<?>> ALL = List.of(
            audited(Routes.SESSION_OPEN, DecodedCost::none),
            audited(Routes.SESSION_CLOSE, DecodedCost::none),
            write(Routes.ZNODE_CREATE, DecodedCost::ofCreate),
            write(Routes.ZNODE_SET, DecodedCost::none),
            write(Routes.ZNODE_DELETE, DecodedCost::none),
            write(Routes.ZNODE_MULTI, DecodedCost::ofMulti),
            audited(Routes.ZNODE_WHEN, DecodedCost::ofWhen)
                    .at(when -> when.when().get(0).path().value()),
            write(Routes.ACL_SET, DecodedCost::ofSetAcl),
            write(Routes.SUBTREE_DELETE, DecodedCost::none),
            audited(Routes.AUTHENTICATE, DecodedCost::none).alwaysLocal(),
            audited(Routes.SETTINGS_CHANGE, DecodedCost::none)
                    .restricted((policy, change) -> policy.actionOf(change.changes())),
            audited(Routes.ENSEMBLE_HAND_OVER, DecodedCost::none).restrictedAs(Action.TRANSFER_LEADERSHIP),
            audited(Routes.PEER_RELAY, DecodedCost::ofRelay)
                    .restricted((policy, relay) -> actionOf(policy, relay.relayed()))
                    .completedByHost(),
            read(Routes.ZNODE_GET, DecodedCost::none, ReplyEstimate::ofGetData, ReadSource::current),
            read(Routes.ZNODE_EXISTS, DecodedCost::none, ReplyEstimate::never, ReadSource::current),
            read(Routes.ZNODE_CHILDREN, DecodedCost::none, ReplyEstimate::ofChildren, ReadSource::children),
            read(Routes.ZNODE_LIST, DecodedCost::none, ReplyEstimate::always, ReadSource::current),
            read(Routes.ZNODE_MULTI_READ, DecodedCost::ofMultiRead, ReplyEstimate::ofMultiRead, ReadSource::current)
                    .at(multi -> multi.reads().get(0).path().value()),
            read(Routes.ZNODE_SYNC, DecodedCost::none, ReplyEstimate::never, ReadSource::current)
                    .localIf(sync -> false),
            read(Routes.ACL_GET, DecodedCost::none, ReplyEstimate::ofGetAcl, ReadSource::current),
            read(Routes.ACL_CHECK, DecodedCost::ofCheckAcl, ReplyEstimate::never, ReadSource::current),
            read(Routes.SESSION_ZNODES, DecodedCost::none, ReplyEstimate::ofListOwned, ReadSource::current),
            // These two wait for the response budget later, when their scans are due.
            read(Routes.SUBTREE_PAST, DecodedCost::none, ReplyEstimate::never, ReadSource::past)
                    .completedByHost(),
            read(Routes.ZNODE_HISTORY, DecodedCost::none, ReplyEstimate::never, ReadSource::history),
            unaudited(Routes.SESSION_HEARTBEAT, DecodedCost::none),
            unaudited(Routes.ZNODE_UNPIN, DecodedCost::none).alwaysLocal(),
            unaudited(Routes.WHO_AM_I, DecodedCost::none).alwaysLocal(),
            unaudited(Routes.ENSEMBLE_STATUS, DecodedCost::none).alwaysLocal().completedByHost(),
            unaudited(Routes.ENSEMBLE_MEMBERS, DecodedCost::none).completedByHost(),
            unaudited(Routes.SETTINGS_LIST, DecodedCost::none),
            unaudited(Routes.PEER_CLIENTS, DecodedCost::ofListClients)
                    .restrictedAs(Action.LIST_CLIENTS)
                    .completedByHost(),
            unaudited(Routes.PEER_MEASURE, DecodedCost::none).completedByHost(),
            unaudited(Routes.PEER_LOAD, DecodedCost::ofMeasureLoad)
                    .restrictedAs(Action.LIST_CLIENTS)
                    .completedByHost(),
            unaudited(Routes.PEER_READ_ONLY, DecodedCost::none).alwaysLocal(),
            // A stream is charged to the watch budget. The write that starts it is charged as a multi.
            audited(Routes.LOCK, DecodedCost::none),
            audited(Routes.CONSUME, DecodedCost::none),
            unaudited(Routes.WATCH, DecodedCost::none).alwaysLocal(),
            unaudited(Routes.OBSERVE, DecodedCost::none).alwaysLocal());

    private static final IdentityHashMap<Class<?>, RequestKind<?>> BY_REQUEST = new IdentityHashMap<>(4 * ALL.size());

    static {
        ALL.forEach(kind -> BY_REQUEST.put(kind.route().request(), kind));
    }

    private RequestKinds() {}

    public static RequestKind<?> of(Routes.Route<?, ?> route) {
        return find(route.request());
    }

    /** Returns the request's kind, whose functions accept only requests of the same class. */
    @SuppressWarnings("unchecked")
    public static <Q extends ClientRequest> RequestKind<Q> of(Q request) {
        return (RequestKind<Q>) find(request.getClass());
    }

    /** Returns the path of the request's first znode, or an empty string. */
    public static String pathOf(ClientRequest request) {
        return of(request).path().apply(request);
    }

    /** Whether a read-only connection may send the request. */
    public static boolean isLocal(ClientRequest request) {
        return of(request).local().test(request);
    }

    /** Returns the operator action that the request amounts to; null if every client may send it. */
    public static @Nullable Action actionOf(OperatorPolicy policy, ClientRequest request) {
        return of(request).restriction().of(policy, request);
    }

    private static RequestKind<?> find(Class<?> request) {
        RequestKind<?> kind = BY_REQUEST.get(request);
        if (kind == null) {
            throw new IllegalStateException("RequestKinds has no row for " + request.getName());
        }
        return kind;
    }

    private static <Q extends ClientRequest> RequestKind<Q> audited(
            Routes.Route<Q, ?> route, RequestKind.Cost<Q> cost) {
        return new RequestKind<>(route, true, cost, null);
    }

    private static <Q extends ClientRequest> RequestKind<Q> unaudited(
            Routes.Route<Q, ?> route, RequestKind.Cost<Q> cost) {
        return new RequestKind<>(route, false, cost, null);
    }

    private static <Q extends ClientRequest.ReadRequest> RequestKind<Q> read(
            Routes.Route<Q, ?> route,
            RequestKind.Cost<Q> cost,
            RequestKind.Estimate<Q> estimate,
            RequestKind.Execution<Q> execution) {
        return new RequestKind<>(route, false, cost, new RequestKind.Read<>(estimate, execution))
                .at(RequestKinds::subjectOf)
                .localIf(request -> !request.stamp().linearizable());
    }

    private static String subjectOf(ClientRequest.ReadRequest request) {
        ZnodePath subject = request.subject();
        return subject == null ? "" : subject.value();
    }

    private static <Q extends ClientRequest.TreeWrite> RequestKind<Q> write(
            Routes.Route<Q, ?> route, RequestKind.Cost<Q> cost) {
        return audited(route, cost).at(request -> request.operations().get(0).target());
    }
}
