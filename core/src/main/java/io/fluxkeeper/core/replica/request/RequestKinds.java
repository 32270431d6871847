package io.fluxkeeper.core.replica.request;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Routes;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * Defines how a peer treats the requests of each route. The visitors of {@link ClientRequest} cannot require that of a
 * new kind, because they are released API and must not gain abstract methods.
 */
public final class RequestKinds {
    static final List<RequestKind<?>> ALL = List.of(
            audited(Routes.SESSION_OPEN, DecodedCost::none),
            audited(Routes.SESSION_CLOSE, DecodedCost::none),
            audited(Routes.ZNODE_CREATE, DecodedCost::ofCreate),
            audited(Routes.ZNODE_SET, DecodedCost::none),
            audited(Routes.ZNODE_DELETE, DecodedCost::none),
            audited(Routes.ZNODE_MULTI, DecodedCost::ofMulti),
            audited(Routes.ZNODE_WHEN, DecodedCost::ofWhen),
            audited(Routes.ACL_SET, DecodedCost::ofSetAcl),
            audited(Routes.SUBTREE_DELETE, DecodedCost::none),
            audited(Routes.AUTHENTICATE, DecodedCost::none),
            audited(Routes.SETTINGS_CHANGE, DecodedCost::none),
            audited(Routes.ENSEMBLE_HAND_OVER, DecodedCost::none),
            audited(Routes.PEER_RELAY, DecodedCost::ofRelay),
            read(Routes.ZNODE_GET, DecodedCost::none, ReplyEstimate::ofGetData, ReadSource::current),
            read(Routes.ZNODE_EXISTS, DecodedCost::none, ReplyEstimate::never, ReadSource::current),
            read(Routes.ZNODE_CHILDREN, DecodedCost::none, ReplyEstimate::ofChildren, ReadSource::children),
            read(Routes.ZNODE_LIST, DecodedCost::none, ReplyEstimate::always, ReadSource::current),
            read(Routes.ZNODE_MULTI_READ, DecodedCost::ofMultiRead, ReplyEstimate::ofMultiRead, ReadSource::current),
            read(Routes.ZNODE_SYNC, DecodedCost::none, ReplyEstimate::never, ReadSource::current),
            read(Routes.ACL_GET, DecodedCost::none, ReplyEstimate::ofGetAcl, ReadSource::current),
            read(Routes.SESSION_ZNODES, DecodedCost::none, ReplyEstimate::ofListOwned, ReadSource::current),
            // These two wait for the response budget later, when their scans are due.
            read(Routes.SUBTREE_PAST, DecodedCost::none, ReplyEstimate::never, ReadSource::past),
            read(Routes.ZNODE_HISTORY, DecodedCost::none, ReplyEstimate::never, ReadSource::history),
            unaudited(Routes.SESSION_HEARTBEAT, DecodedCost::none),
            unaudited(Routes.ZNODE_UNPIN, DecodedCost::none),
            unaudited(Routes.WHO_AM_I, DecodedCost::none),
            unaudited(Routes.ENSEMBLE_STATUS, DecodedCost::none),
            unaudited(Routes.ENSEMBLE_MEMBERS, DecodedCost::none),
            unaudited(Routes.SETTINGS_LIST, DecodedCost::none),
            unaudited(Routes.PEER_CLIENTS, DecodedCost::ofListClients),
            unaudited(Routes.PEER_MEASURE, DecodedCost::none),
            unaudited(Routes.PEER_LOAD, DecodedCost::ofMeasureLoad),
            unaudited(Routes.PEER_READ_ONLY, DecodedCost::none),
            // A stream is charged to the watch budget. The write that starts it is charged as a multi.
            audited(Routes.LOCK, DecodedCost::none),
            audited(Routes.CONSUME, DecodedCost::none),
            unaudited(Routes.WATCH, DecodedCost::none),
            unaudited(Routes.OBSERVE, DecodedCost::none));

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
        return new RequestKind<>(route, false, cost, new RequestKind.Read<>(estimate, execution));
    }
}
