package io.fluxkeeper.client;

import io.fluxkeeper.client.call.RootPath;
import io.fluxkeeper.client.session.ClientSession;
import io.fluxkeeper.client.session.StatusRequest;
import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.Routes;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.QuotaLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Administration of the ensemble: status, settings, quotas, users and members. */
public final class FluxkeeperAdmin {
    private final FluxkeeperClient client;
    private final ClientSession session;
    private final RootPath root;

    FluxkeeperAdmin(FluxkeeperClient client, ClientSession session, RootPath root) {
        this.client = client;
        this.session = session;
        this.root = root;
    }

    /** Reads the quota of a subtree: its limits and its current usage in znodes and bytes. Empty if it has no quota. */
    public Mono<Quota> quota(String path) {
        return root.checked(() -> new QuotaZnodes(client.withoutRoot(), root.resolve(path)).read());
    }

    /**
     * Sets the quota of a subtree, replacing all previous limits. Later writes that would exceed a hard limit fail with
     * {@link ErrorCode#QUOTA_EXCEEDED}. Fails with {@link NoNodeException} if the znode does not exist.
     */
    public Mono<Void> setQuota(String path, QuotaLimits limits) {
        return root.checked(() -> session.inOrder(
                root.resolve(path), new QuotaZnodes(client.withoutRoot(), root.resolve(path)).set(limits)));
    }

    /** Removes the quota of a subtree. Fails with {@link NoNodeException} if no quota is set. */
    public Mono<Void> deleteQuota(String path) {
        return root.checked(() -> session.inOrder(
                root.resolve(path), new QuotaZnodes(client.withoutRoot(), root.resolve(path)).delete()));
    }

    /**
     * Permanently erases the past of a subtree, for example after a secret has leaked. Current values stay, so replace or delete the secret
     * first. This also empties the change log, so every znode's {@link ZnodeHandle#history} starts anew, and watches that lag behind are
     * reset. Once access control is in use, only operators may purge.
     *
     * @return the zxid from which the subtree has a past again
     */
    public Mono<Zxid> purge(String path) {
        return root.checked(() -> client.withoutRoot()
                .raw()
                .multi(List.of(new RecipeOperation.Purge(root.resolve(path))))
                .map(ServerReply.MultiDone::zxid));
    }

    /** The connected peer's view of itself and the ensemble. */
    public Mono<ServerReply.Status> status() {
        return session.read(Routes.ENSEMBLE_STATUS, stamp -> new ClientRequest.EnsembleStatus());
    }

    /** Returns the administrative operations on the connected peer. */
    public PeerOperations peer() {
        return new PeerOperations(session, null);
    }

    /** Returns the administrative operations on any member, to which the connected peer relays them. They fail with {@link NotReachableException} if that member does not answer.  */
    public PeerOperations peer(PeerId member) {
        return new PeerOperations(session, member);
    }

    /** Returns the API with which operators manage user accounts. */
    public UserAccounts users() {
        return new UserAccounts(client.withoutRoot());
    }

    /** Returns the API for listing and changing the ensemble's membership. */
    public EnsembleMembers members() {
        return new EnsembleMembers(client.withoutRoot());
    }

    Mono<ServerReply.Members> listMembers() {
        return session.read(Routes.ENSEMBLE_MEMBERS, stamp -> new ClientRequest.ListMembers());
    }

    /** The ensemble's settings, as the connected peer knows them. */
    public Mono<ServerReply.Settings> settings() {
        return session.read(Routes.SETTINGS_LIST, stamp -> new ClientRequest.ListSettings());
    }

    /**
     * Changes ensemble settings atomically; {@link #settings} lists the allowed values. The request is retried until it
     * gets a response and is not ordered with the session's writes. {@code semanticsVersion} can only be raised, after
     * which older releases can no longer read the data.
     */
    public Mono<ServerReply.SettingsChanged> changeSettings(Map<String, Long> changes) {
        return root.checked(() -> {
            ClientRequest.ChangeSettings request = new ClientRequest.ChangeSettings(changes);
            return session.read(Routes.SETTINGS_CHANGE, stamp -> request);
        });
    }

    /** Like {@link #statusOfAllPeers(Duration)}, with {@code connectTimeout} as the timeout. */
    public Flux<PeerStatus> statusOfAllPeers() {
        return statusOfAllPeers(session.options().connectTimeout());
    }

    /**
     * Like {@link #status()}, but for each of this client's addresses, in order. A host name with several peers
     * yields a result for each, under its IP address. The peers are queried in parallel over
     * separate connections.
     *
     * @param timeout for the whole call; a peer that has not responded by then is reported as unreachable
     */
    public Flux<PeerStatus> statusOfAllPeers(Duration timeout) {
        return root.checkedFlux(() -> {
            ClientOptions.positive("timeout", timeout);
            return Flux.defer(() -> StatusRequest.queryAll(
                    session.options(), timeout, session.loop().another()));
        });
    }
}
