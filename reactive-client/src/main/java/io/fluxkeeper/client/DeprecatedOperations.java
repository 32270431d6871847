package io.fluxkeeper.client;

import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.Stat;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The deprecated methods of {@link FluxkeeperClient}, kept for backward compatibility. Each method delegates to the
 * method of the same name in {@link #raw} or {@link #admin}, and its Javadoc names the recommended replacement.
 */
public abstract class DeprecatedOperations {
    DeprecatedOperations() {}

    public abstract RawClient raw();

    public abstract FluxkeeperAdmin admin();

    /** @deprecated Use {@code at(path).create(…)}. */
    @Deprecated
    public Mono<ServerReply.Created> create(String path, byte @Nullable [] data) {
        return raw().create(path, data);
    }

    /** @deprecated Use {@code at(path).create(…)}. */
    @Deprecated
    public Mono<ServerReply.Created> create(String path, byte @Nullable [] data, CreateMode mode) {
        return raw().create(path, data, mode);
    }

    /** @deprecated Use {@code at(path).create(…)}. */
    @Deprecated
    public Mono<ServerReply.Created> create(
            String path, byte @Nullable [] data, CreateMode mode, @Nullable List<Acl> acl) {
        return raw().create(path, data, mode, acl);
    }

    /** @deprecated Use {@code at(path).create(…)}. */
    @Deprecated
    public Mono<ServerReply.Created> create(
            String path,
            byte @Nullable [] data,
            CreateMode mode,
            @Nullable List<Acl> acl,
            @Nullable Duration timeToLive) {
        return raw().create(path, data, mode, acl, timeToLive);
    }

    /** @deprecated Use {@code at(path).create(value, CreateSpec::withParents)}. */
    @Deprecated
    public Mono<ServerReply.Created> createWithParents(String path, byte @Nullable [] data) {
        return raw().createWithParents(path, data);
    }

    /** @deprecated Use {@code at(path).create(value, CreateSpec::orGet)}. */
    @Deprecated
    public Mono<ServerReply.Created> createOrGet(String path, byte @Nullable [] data) {
        return raw().createOrGet(path, data);
    }

    /** @deprecated Use {@code at(path).create(…)}. */
    @Deprecated
    public Mono<ServerReply.Created> create(CreateSpec spec) {
        return raw().create(spec);
    }

    /** @deprecated Use {@code at(path).get()}. */
    @Deprecated
    public Mono<ServerReply.Data> get(String path) {
        return raw().get(path);
    }

    /** @deprecated Use {@code at(path).get()}. */
    @Deprecated
    public Mono<ServerReply.Data> get(String path, Freshness freshness) {
        return raw().get(path, freshness);
    }

    /** @deprecated Use {@code at(path).getInParts(bytesMax)}. */
    @Deprecated
    public Flux<ServerReply.Data> getInParts(String path, int bytesMax, Freshness freshness) {
        return raw().getInParts(path, bytesMax, freshness);
    }

    /** @deprecated Use {@code at(path).acl()}. */
    @Deprecated
    public Mono<ServerReply.Access> acl(String path) {
        return raw().acl(path);
    }

    /** @deprecated Use {@code at(path).setAcl(…)}. */
    @Deprecated
    public Mono<ServerReply.AclSet> setAcl(String path, @Nullable List<Acl> acl) {
        return raw().setAcl(path, acl);
    }

    /** @deprecated Use {@code at(path).setAcl(…)}. */
    @Deprecated
    public Mono<ServerReply.AclSet> setAcl(String path, @Nullable List<Acl> acl, int version) {
        return raw().setAcl(path, acl, version);
    }

    /** @deprecated Use {@code admin().quota(…)}. */
    @Deprecated
    public Mono<Quota> quota(String path) {
        return admin().quota(path);
    }

    /** @deprecated Use {@code admin().setQuota(…)}. */
    @Deprecated
    public Mono<Void> setQuota(String path, QuotaLimits limits) {
        return admin().setQuota(path, limits);
    }

    /** @deprecated Use {@code admin().deleteQuota(…)}. */
    @Deprecated
    public Mono<Void> deleteQuota(String path) {
        return admin().deleteQuota(path);
    }

    /** @deprecated Use {@code at(path).stat()}. */
    @Deprecated
    public Mono<Stat> exists(String path) {
        return raw().exists(path);
    }

    /** @deprecated Use {@code at(path).stat()}. */
    @Deprecated
    public Mono<Stat> exists(String path, Freshness freshness) {
        return raw().exists(path, freshness);
    }

    /** @deprecated Use {@code at(path).stat()}. */
    @Deprecated
    public Mono<ServerReply.Existence> existence(String path, Freshness freshness) {
        return raw().existence(path, freshness);
    }

    /** @deprecated Use {@code at(path).set(…)}. */
    @Deprecated
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data) {
        return raw().set(path, data);
    }

    /** @deprecated Use {@code at(path).set(…)}. */
    @Deprecated
    public Mono<ServerReply.DataSet> set(String path, byte @Nullable [] data, int version) {
        return raw().set(path, data, version);
    }

    /** @deprecated Use {@code multi().getAndSet(…)}. */
    @Deprecated
    public Mono<ServerReply.DataSet> getAndSet(String path, byte @Nullable [] data) {
        return raw().getAndSet(path, data);
    }

    /** @deprecated Use {@code multi().getAndSet(…)}. */
    @Deprecated
    public Mono<ServerReply.DataSet> getAndSet(String path, byte @Nullable [] data, int version) {
        return raw().getAndSet(path, data, version);
    }

    /** @deprecated Use {@code at(path).delete(…)}. */
    @Deprecated
    public Mono<ServerReply.Deleted> delete(String path) {
        return raw().delete(path);
    }

    /** @deprecated Use {@code at(path).delete(…)}. */
    @Deprecated
    public Mono<ServerReply.Deleted> delete(String path, int version) {
        return raw().delete(path, version);
    }

    /** @deprecated Use {@code multi().getAndDelete(…)}. */
    @Deprecated
    public Mono<ServerReply.Deleted> getAndDelete(String path) {
        return raw().getAndDelete(path);
    }

    /** @deprecated Use {@code multi().getAndDelete(…)}. */
    @Deprecated
    public Mono<ServerReply.Deleted> getAndDelete(String path, int version) {
        return raw().getAndDelete(path, version);
    }

    /** @deprecated Use {@code at(path).deleteSubtree()}. */
    @Deprecated
    public Flux<ServerReply.SubtreeDeleted> deleteSubtree(String path) {
        return raw().deleteSubtree(path);
    }

    /** @deprecated Use {@code at(path).deleteSubtree()}. */
    @Deprecated
    public Mono<ServerReply.SubtreeDeleted> deleteSubtree(String path, boolean whole) {
        return raw().deleteSubtree(path, whole);
    }

    /** @deprecated Use {@code at(path).childNames(…)}. */
    @Deprecated
    public Mono<ServerReply.ChildNames> children(String path) {
        return raw().children(path);
    }

    /** @deprecated Use {@code at(path).childNames(…)}. */
    @Deprecated
    public Mono<ServerReply.ChildNames> children(String path, Freshness freshness) {
        return raw().children(path, freshness);
    }

    /** @deprecated Use {@code at(path).childNames(…)}. */
    @Deprecated
    public Mono<ServerReply.ChildNames> children(String path, @Nullable String after, @Nullable Integer limit) {
        return raw().children(path, after, limit);
    }

    /** @deprecated Use {@code at(path).childNames(…)}. */
    @Deprecated
    public Mono<ServerReply.ChildNames> children(
            String path, @Nullable String after, @Nullable Integer limit, Freshness freshness) {
        return raw().children(path, after, limit, freshness);
    }

    /** @deprecated Use {@code at(path).childNames(…)}. */
    @Deprecated
    public Flux<String> childNames(ChildrenSpec spec) {
        return raw().childNames(spec);
    }

    /** @deprecated Use {@code at(path).childNames(…)}. */
    @Deprecated
    public Flux<ServerReply.ChildNames> childPages(ChildrenSpec spec) {
        return raw().childPages(spec);
    }

    /** @deprecated Use {@code at(path).children()}. */
    @Deprecated
    public Flux<ListedChild> list(ChildrenSpec spec, boolean data) {
        return raw().list(spec, data);
    }

    /** @deprecated Use {@code at(path).children()}. */
    @Deprecated
    public Mono<ServerReply.Listed> listPage(ChildrenSpec spec, boolean data) {
        return raw().listPage(spec, data);
    }

    /** @deprecated Use {@code raw().multiRead(…)}. */
    @Deprecated
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads) {
        return raw().multiRead(reads);
    }

    /** @deprecated Use {@code raw().multiRead(…)}. */
    @Deprecated
    public Mono<ServerReply.ManyRead> multiRead(List<ReadOperation> reads, Freshness freshness) {
        return raw().multiRead(reads, freshness);
    }

    /** @deprecated Use {@code multi()}. */
    @Deprecated
    public Mono<ServerReply.MultiDone> multi(List<Operation> operations) {
        return raw().multi(operations);
    }

    /** @deprecated Use {@code at(path).freshness(Freshness.linearizable())}. */
    @Deprecated
    public Mono<ServerReply.Synced> sync() {
        return raw().sync();
    }

    /** @deprecated Use {@code admin().status()}. */
    @Deprecated
    public Mono<ServerReply.Status> status() {
        return admin().status();
    }

    /** @deprecated Use {@code admin().peer()}. */
    @Deprecated
    public PeerOperations peer() {
        return admin().peer();
    }

    /** @deprecated Use {@code admin().users()}. */
    @Deprecated
    public UserAccounts users() {
        return admin().users();
    }

    /** @deprecated Use {@code admin().members()}. */
    @Deprecated
    public EnsembleMembers members() {
        return admin().members();
    }

    /** @deprecated Use {@code admin().settings()}. */
    @Deprecated
    public Mono<ServerReply.Settings> settings() {
        return admin().settings();
    }

    /** @deprecated Use {@code admin().changeSettings(…)}. */
    @Deprecated
    public Mono<ServerReply.SettingsChanged> changeSettings(Map<String, Long> changes) {
        return admin().changeSettings(changes);
    }

    /** @deprecated Use {@code admin().statusOfAllPeers()}. */
    @Deprecated
    public Flux<PeerStatus> statusOfAllPeers() {
        return admin().statusOfAllPeers();
    }

    /** @deprecated Use {@code admin().statusOfAllPeers(…)}. */
    @Deprecated
    public Flux<PeerStatus> statusOfAllPeers(Duration timeout) {
        return admin().statusOfAllPeers(timeout);
    }
}
