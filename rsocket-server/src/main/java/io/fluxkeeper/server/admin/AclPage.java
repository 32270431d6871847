package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.Acls;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * {@code /acl?path=/a}: returns a znode's ACL in the format of {@code getacl}. PUT replaces the ACL with the entries in
 * the request body. PUT is a {@link ConditionalWrite}; its {@code version} parameter is compared with the znode's
 * {@code aversion}. If descendants would stay more open, {@code recursive} must say whether they change too. They change in batches, and the
 * client continues with {@code after}.
 */
public record AclPage(AdminQuery adminQuery) implements AdminEndpoint {
    /** The maximum size of a request body. The longest ACL fits even if all its characters are escaped. */
    private static final int BODY_BYTES_MAX = 16 * Operation.ACL_CHARACTERS_MAX;

    private static final int WRITES_AT_ONCE = 32;

    private static final ZnodePath RESERVED = ZnodePath.of("/zookeeper");

    private record Entries(String path, Map<String, @Nullable Object> stat, List<String> acl) {}

    private record Batch(
            String path,
            Map<String, @Nullable Object> stat,
            long changed,
            @Nullable String next) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path"));
        ZnodePath path = query.znode("path");
        return adminQuery
                .submit(new ClientRequest.GetAcl(path, ReadStamp.NONE))
                .cast(ServerReply.Access.class)
                .map(access -> AdminResponse.json(new Entries(
                        path.value(),
                        PeerJson.stat(access.stat()),
                        AclFormat.formatLines(Objects.requireNonNullElse(access.acl(), List.of(Acl.OPEN))))));
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        if (!change.method().equals(HttpMethod.PUT)) {
            throw change.wrongMethod("GET and PUT");
        }
        AdminRequest query = change.query();
        query.allowOnly(Set.of("path", "version", "czxid", "recursive", "after"));
        ZnodePath path = query.znode("path");
        boolean recursive = query.number("recursive", 0, 1, 0) == 1;
        ClientRequest check = AdminRequestException.validated(() -> new ClientRequest.CheckAcl(
                path, AclFormat.parseLines(change.text(BODY_BYTES_MAX)), new ReadStamp(null, 0, null, true)));
        return adminQuery.submit(check, change.who()).flatMap(checked -> {
            List<Acl> acl = ((ServerReply.AclChecked) checked).acl();
            if (!recursive) {
                return (query.text("recursive") == null ? requireNoneMoreOpen(path, acl) : Mono.empty())
                        .then(set(path, acl, change))
                        .map(stat -> ZnodePage.stat(path, stat));
            }
            // The top comes first, so that children which are created meanwhile inherit the new ACL.
            Mono<Stat> top = query.text("after") == null
                    ? set(path, acl, change)
                    : adminQuery.znode(path).map(ReplicaInspector.ZnodeInfo::stat);
            return top.flatMap(stat -> setBelow(path, stat, acl, change));
        });
    }

    private Mono<Stat> set(ZnodePath path, List<Acl> acl, AdminWrite change) {
        ConditionalWrite write = new ConditionalWrite(adminQuery, change);
        return write.submit(
                        path, AdminRequestException.validated(() -> new Operation.SetAcl(path, acl, write.version())))
                .map(done -> ((OperationResult.AclSet) done.result()).stat());
    }

    private Mono<Void> requireNoneMoreOpen(ZnodePath top, List<Acl> acl) {
        Predicate<List<Acl>> moreOpen = own -> !Acls.isWithin(own, acl);
        return descendants(top, top.value(), moreOpen)
                .expand(slice -> Mono.justOrEmpty(slice.next()).flatMap(after -> descendants(top, after, moreOpen)))
                .flatMapIterable(SubtreeScan.Slice::paths, 1)
                .next()
                .map(path -> path + " would stay more open than " + top)
                .timeout(SubtreeScan.TIME_MAX, Mono.just(top + " has too many descendants to compare their ACLs"))
                .flatMap(why -> Mono.error(new AdminRequestException(
                        HttpResponseStatus.PRECONDITION_REQUIRED,
                        why + "; add recursive=1 to change the subtree, or recursive=0 to change the znode alone")));
    }

    private Mono<AdminResponse> setBelow(ZnodePath top, Stat stat, List<Acl> acl, AdminWrite change) {
        return descendants(top, change.query().after(top).value(), own -> !own.equals(acl))
                .flatMap(slice -> Flux.fromIterable(slice.paths())
                        .map(path -> new ClientRequest.SetAcl(ZnodePath.of(path), acl, Operation.ANY_VERSION, null))
                        .flatMap(
                                set -> adminQuery
                                        .submit(set, change.who())
                                        .onErrorComplete(AdminRequestException.having(HttpResponseStatus.NOT_FOUND)),
                                WRITES_AT_ONCE)
                        .count()
                        .map(changed -> AdminResponse.json(new Batch(
                                top.value(),
                                PeerJson.stat(stat),
                                changed,
                                slice.next().orElse(null)))));
    }

    private Mono<SubtreeScan.Slice> descendants(ZnodePath top, String after, Predicate<List<Acl>> filter) {
        return new SubtreeScan(adminQuery, top.value(), SubtreeScan.ALL_LEVELS)
                .select(
                        after,
                        (replica, path) -> !RESERVED.contains(ZnodePath.of(path))
                                && filter.test(Acls.explicit(Objects.requireNonNull(replica.znode(path))
                                        .acl())));
    }
}
