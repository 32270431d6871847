package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.replica.contract.ReplicaInspector;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /znode?path=/a}: one znode with its data and ACL. POST creates it, PUT sets its data, and DELETE deletes it.
 * PUT and DELETE are {@link ConditionalWrite}s.
 */
public record ZnodePage(AdminQuery adminQuery) implements AdminEndpoint {
    /**
     * The maximum bytes of znode data in one response. A client reads longer data with further requests. Each passes an
     * {@code offset}, and repeats the {@code mzxid} that the first response returned.
     */
    private static final int DATA_BYTES_MAX = 256 << 10;

    private record Deleted(String path, String zxid) {}

    private record SubtreeDeleted(String path, int deleted, boolean more, String zxid) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "offset", "mzxid"));
        int offset = (int) query.number("offset", 0, Integer.MAX_VALUE, 0);
        ZnodePath path = query.znode("path");
        Mono<ServerReply.Data> data = adminQuery
                .submit(new ClientRequest.GetData(path, offset, DATA_BYTES_MAX, query.zxid("mzxid"), ReadStamp.NONE))
                .cast(ServerReply.Data.class);
        Mono<ServerReply.Access> access = adminQuery
                .submit(new ClientRequest.GetAcl(path, ReadStamp.NONE))
                .cast(ServerReply.Access.class);
        return Mono.zip(data, access, adminQuery.znode(path))
                .map(all ->
                        AdminResponse.json(json(path, all.getT1(), all.getT2().acl(), all.getT3())));
    }

    private static Map<String, @Nullable Object> json(
            ZnodePath path, ServerReply.Data dataReply, @Nullable List<Acl> allowed, ReplicaInspector.ZnodeInfo znode) {
        byte[] data = dataReply.data();
        boolean whole = data == null || data.length >= dataReply.stat().dataLength();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("path", path.value());
        json.put("stat", PeerJson.stat(dataReply.stat()));
        json.put("acl", PeerJson.acl(allowed));
        json.put("text", data != null && whole ? PeerJson.text(data) : null);
        json.put("data", data == null ? null : Base64.getEncoder().encodeToString(data));
        json.put("whole", whole);
        json.put("type", PeerJson.type(znode.stat(), znode.container(), znode.ttlMillis()));
        json.put("ttlMillis", znode.ttlMillis());
        return json;
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        ZnodePath path = change.query().znode("path");
        if (change.method().equals(HttpMethod.POST)) {
            return create(path, change);
        }
        ConditionalWrite write = new ConditionalWrite(adminQuery, change);
        if (change.method().equals(HttpMethod.PUT)) {
            change.query().allowOnly(Set.of("path", "version", "czxid"));
            return write.submit(path, new Operation.SetData(path, change.body(), write.version()))
                    .map(done -> stat(path, ((OperationResult.DataSet) done.result()).stat()));
        }
        if (change.method().equals(HttpMethod.DELETE)) {
            return delete(path, write, change.query());
        }
        throw change.wrongMethod("GET, POST, PUT and DELETE");
    }

    private static Mono<AdminResponse> delete(ZnodePath path, ConditionalWrite write, AdminRequest query) {
        query.allowOnly(Set.of("path", "version", "czxid", "recursive"));
        if (query.number("recursive", 0, 1, 0) == 0) {
            return write.submit(path, new Operation.Delete(path, write.version()))
                    .map(done -> AdminResponse.json(
                            new Deleted(path.value(), done.zxid().toString())));
        }
        return write.submit(path, new Operation.Check(path, write.version()), new Operation.DeleteSubtree(path, false))
                .map(done -> {
                    OperationResult.SubtreeDeleted part = (OperationResult.SubtreeDeleted) done.result();
                    return AdminResponse.json(new SubtreeDeleted(
                            path.value(),
                            part.deleted(),
                            part.more(),
                            done.zxid().toString()));
                });
    }

    private Mono<AdminResponse> create(ZnodePath path, AdminWrite change) {
        change.query().allowOnly(Set.of("path", "parents"));
        Set<CreateOption> options =
                change.query().number("parents", 0, 1, 0) == 1 ? Set.of(CreateOption.PARENTS) : Set.of();
        return adminQuery
                .submit(
                        AdminRequestException.validated(() -> new ClientRequest.Create(
                                path.value(), change.body(), CreateMode.PERSISTENT, null, null, options, null)),
                        change.who())
                .map(reply -> stat(path, ((ServerReply.Created) reply).stat()));
    }

    static AdminResponse stat(ZnodePath path, Stat stat) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("path", path.value());
        json.put("stat", PeerJson.stat(stat));
        return AdminResponse.json(json);
    }
}
