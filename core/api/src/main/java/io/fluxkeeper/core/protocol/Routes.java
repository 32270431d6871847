package io.fluxkeeper.core.protocol;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The routes of the API, with their request and reply types. */
public final class Routes {
    /**
     * One operation of the API.
     *
     * @param name the name in the routing metadata
     * @param request the request type
     * @param reply the reply type or, for a stream, the item type
     * @param stream true for a request-stream, false for a request-response
     */
    public record Route<Q extends ClientRequest, R>(String name, Class<Q> request, Class<R> reply, boolean stream) {
        // equals and hashCode are implemented explicitly to speed up the start of every command. For a record's default
        // methods, the JVM would have to generate classes at run time.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Route<?, ?> route
                    && name.equals(route.name)
                    && request == route.request
                    && reply == route.reply
                    && stream == route.stream;
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return name;
        }
    }

    public static final Route<ClientRequest.OpenSession, ServerReply.SessionOpened> SESSION_OPEN =
            response("session.open", ClientRequest.OpenSession.class, ServerReply.SessionOpened.class);
    public static final Route<ClientRequest.Heartbeat, ServerReply.HeartbeatCounted> SESSION_HEARTBEAT =
            response("session.heartbeat", ClientRequest.Heartbeat.class, ServerReply.HeartbeatCounted.class);
    public static final Route<ClientRequest.CloseSession, ServerReply.SessionClosed> SESSION_CLOSE =
            response("session.close", ClientRequest.CloseSession.class, ServerReply.SessionClosed.class);
    public static final Route<ClientRequest.ListOwned, ServerReply.Owned> SESSION_ZNODES =
            response("session.znodes", ClientRequest.ListOwned.class, ServerReply.Owned.class);
    public static final Route<ClientRequest.Create, ServerReply.Created> ZNODE_CREATE =
            response("znode.create", ClientRequest.Create.class, ServerReply.Created.class);
    public static final Route<ClientRequest.GetData, ServerReply.Data> ZNODE_GET =
            response("znode.get", ClientRequest.GetData.class, ServerReply.Data.class);
    public static final Route<ClientRequest.SetData, ServerReply.DataSet> ZNODE_SET =
            response("znode.set", ClientRequest.SetData.class, ServerReply.DataSet.class);
    public static final Route<ClientRequest.Delete, ServerReply.Deleted> ZNODE_DELETE =
            response("znode.delete", ClientRequest.Delete.class, ServerReply.Deleted.class);
    public static final Route<ClientRequest.Exists, ServerReply.Existence> ZNODE_EXISTS =
            response("znode.exists", ClientRequest.Exists.class, ServerReply.Existence.class);
    public static final Route<ClientRequest.Children, ServerReply.ChildNames> ZNODE_CHILDREN =
            response("znode.children", ClientRequest.Children.class, ServerReply.ChildNames.class);
    public static final Route<ClientRequest.Unpin, ServerReply.Unpinned> ZNODE_UNPIN =
            response("znode.unpin", ClientRequest.Unpin.class, ServerReply.Unpinned.class);
    public static final Route<ClientRequest.Multi, ServerReply.MultiDone> ZNODE_MULTI =
            response("znode.multi", ClientRequest.Multi.class, ServerReply.MultiDone.class);
    public static final Route<ClientRequest.When, ServerReply.Chosen> ZNODE_WHEN =
            response("znode.when", ClientRequest.When.class, ServerReply.Chosen.class);
    public static final Route<ClientRequest.MultiRead, ServerReply.ManyRead> ZNODE_MULTI_READ =
            response("znode.reads", ClientRequest.MultiRead.class, ServerReply.ManyRead.class);
    public static final Route<ClientRequest.ListChildren, ServerReply.Listed> ZNODE_LIST =
            response("znode.list", ClientRequest.ListChildren.class, ServerReply.Listed.class);
    public static final Route<ClientRequest.GetHistory, ServerReply.History> ZNODE_HISTORY =
            response("znode.history", ClientRequest.GetHistory.class, ServerReply.History.class);
    public static final Route<ClientRequest.GetPast, ServerReply.Past> SUBTREE_PAST =
            response("subtree.past", ClientRequest.GetPast.class, ServerReply.Past.class);
    public static final Route<ClientRequest.Sync, ServerReply.Synced> ZNODE_SYNC =
            response("znode.sync", ClientRequest.Sync.class, ServerReply.Synced.class);
    public static final Route<ClientRequest.GetAcl, ServerReply.Access> ACL_GET =
            response("acl.get", ClientRequest.GetAcl.class, ServerReply.Access.class);
    public static final Route<ClientRequest.CheckAcl, ServerReply.AclChecked> ACL_CHECK =
            response("acl.check", ClientRequest.CheckAcl.class, ServerReply.AclChecked.class);
    public static final Route<ClientRequest.SetAcl, ServerReply.AclSet> ACL_SET =
            response("acl.set", ClientRequest.SetAcl.class, ServerReply.AclSet.class);
    public static final Route<ClientRequest.DeleteSubtree, ServerReply.SubtreeDeleted> SUBTREE_DELETE =
            response("subtree.delete", ClientRequest.DeleteSubtree.class, ServerReply.SubtreeDeleted.class);
    public static final Route<ClientRequest.Authenticate, ServerReply.WhoIs> AUTHENTICATE =
            response("auth", ClientRequest.Authenticate.class, ServerReply.WhoIs.class);
    public static final Route<ClientRequest.WhoAmI, ServerReply.WhoIs> WHO_AM_I =
            response("whoami", ClientRequest.WhoAmI.class, ServerReply.WhoIs.class);
    public static final Route<ClientRequest.Watch, WatchItem> WATCH =
            new Route<>("watch", ClientRequest.Watch.class, WatchItem.class, true);
    public static final Route<ClientRequest.Observe, WatchItem> OBSERVE =
            new Route<>("observe", ClientRequest.Observe.class, WatchItem.class, true);
    public static final Route<RecipeRequest.Lock, WatchItem> LOCK =
            new Route<>("lock", RecipeRequest.Lock.class, WatchItem.class, true);
    public static final Route<RecipeRequest.Consume, WatchItem> CONSUME =
            new Route<>("consume", RecipeRequest.Consume.class, WatchItem.class, true);
    public static final Route<ClientRequest.EnsembleStatus, ServerReply.Status> ENSEMBLE_STATUS =
            response("ensemble.status", ClientRequest.EnsembleStatus.class, ServerReply.Status.class);

    public static final Route<ClientRequest.ListMembers, ServerReply.Members> ENSEMBLE_MEMBERS =
            response("ensemble.members", ClientRequest.ListMembers.class, ServerReply.Members.class);

    public static final Route<ClientRequest.ListSettings, ServerReply.Settings> SETTINGS_LIST =
            response("settings.list", ClientRequest.ListSettings.class, ServerReply.Settings.class);
    public static final Route<ClientRequest.ChangeSettings, ServerReply.SettingsChanged> SETTINGS_CHANGE =
            response("settings.change", ClientRequest.ChangeSettings.class, ServerReply.SettingsChanged.class);

    public static final Route<ClientRequest.ListClients, ServerReply.Clients> PEER_CLIENTS =
            response("peer.clients", ClientRequest.ListClients.class, ServerReply.Clients.class);
    public static final Route<ClientRequest.MeasurePeer, ServerReply.Measured> PEER_MEASURE =
            response("peer.measure", ClientRequest.MeasurePeer.class, ServerReply.Measured.class);
    public static final Route<ClientRequest.MeasureLoad, ServerReply.Load> PEER_LOAD =
            response("peer.load", ClientRequest.MeasureLoad.class, ServerReply.Load.class);
    public static final Route<ClientRequest.BeginReadOnly, ServerReply.Synced> PEER_READ_ONLY =
            response("peer.readonly", ClientRequest.BeginReadOnly.class, ServerReply.Synced.class);
    public static final Route<ClientRequest.HandOver, ServerReply.HandedOver> ENSEMBLE_HAND_OVER =
            response("ensemble.handover", ClientRequest.HandOver.class, ServerReply.HandedOver.class);
    public static final Route<ClientRequest.Relay, ServerReply.Relayed> PEER_RELAY =
            response("peer.relay", ClientRequest.Relay.class, ServerReply.Relayed.class);

    public static final List<Route<?, ?>> ALL = List.of(
            SESSION_OPEN,
            SESSION_HEARTBEAT,
            SESSION_CLOSE,
            SESSION_ZNODES,
            ZNODE_CREATE,
            ZNODE_GET,
            ZNODE_SET,
            ZNODE_DELETE,
            ZNODE_EXISTS,
            ZNODE_CHILDREN,
            ZNODE_UNPIN,
            ZNODE_MULTI,
            ZNODE_WHEN,
            ZNODE_SYNC,
            ZNODE_MULTI_READ,
            ZNODE_LIST,
            ZNODE_HISTORY,
            SUBTREE_PAST,
            ACL_GET,
            ACL_SET,
            ACL_CHECK,
            SUBTREE_DELETE,
            AUTHENTICATE,
            WHO_AM_I,
            WATCH,
            OBSERVE,
            LOCK,
            CONSUME,
            ENSEMBLE_STATUS,
            ENSEMBLE_MEMBERS,
            SETTINGS_LIST,
            SETTINGS_CHANGE,
            PEER_CLIENTS,
            PEER_MEASURE,
            PEER_LOAD,
            ENSEMBLE_HAND_OVER,
            PEER_RELAY,
            PEER_READ_ONLY);

    private static final Map<String, Route<?, ?>> BY_NAME =
            ALL.stream().collect(Collectors.toUnmodifiableMap(Route::name, Function.identity()));
    private static final Map<Class<?>, Route<?, ?>> BY_REQUEST =
            ALL.stream().collect(Collectors.toUnmodifiableMap(Route::request, Function.identity()));

    private Routes() {}

    /** Returns null if there is no such route. */
    public static @Nullable Route<?, ?> named(String name) {
        return BY_NAME.get(name);
    }

    /** Returns the route for a request. */
    public static Route<?, ?> of(ClientRequest request) {
        Route<?, ?> route = BY_REQUEST.get(request.getClass());
        if (route == null) {
            throw new IllegalArgumentException(
                    "no route for request type " + request.getClass().getSimpleName());
        }
        return route;
    }

    private static <Q extends ClientRequest, R extends ServerReply> Route<Q, R> response(
            String name, Class<Q> request, Class<R> reply) {
        return new Route<>(name, request, reply, false);
    }
}
