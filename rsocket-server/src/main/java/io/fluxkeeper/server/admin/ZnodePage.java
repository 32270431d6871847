package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.CreateOption;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /znode?path=/a}: one znode with its data and ACL. POST creates it, PUT sets its data, and DELETE deletes it.
 * PUT and DELETE accept an expected version and an expected czxid. The version alone cannot detect that a znode was
 * deleted and recreated, because the version then restarts at 0.
 */
public record ZnodePage(AdminQuery adminQuery) implements AdminEndpoint {
    /** Longer data is truncated in the response. */
    private static final int DATA_BYTES_MAX = 256 << 10;

    private static final int ANY_VERSION = -1;

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path"));
        ZnodePath path = query.znode("path");
        Mono<ServerReply.Data> data = adminQuery
                .submit(new ClientRequest.GetData(path, 0, DATA_BYTES_MAX, null, ReadStamp.NONE))
                .cast(ServerReply.Data.class);
        Mono<ServerReply.Access> access = adminQuery
                .submit(new ClientRequest.GetAcl(path, ReadStamp.NONE))
                .cast(ServerReply.Access.class);
        return Mono.zip(data, access, (dataReply, allowed) -> AdminResponse.json(json(path, dataReply, allowed.acl())));
    }

    private static Map<String, @Nullable Object> json(
            ZnodePath path, ServerReply.Data dataReply, @Nullable List<Acl> allowed) {
        byte[] data = dataReply.data();
        boolean whole = dataReply.stat().dataLength() <= DATA_BYTES_MAX;
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("path", path.value());
        json.put("stat", PeerJson.stat(dataReply.stat()));
        json.put("acl", PeerJson.acl(allowed));
        json.put("text", data != null && whole ? text(data) : null);
        json.put("data", data == null ? null : Base64.getEncoder().encodeToString(data));
        json.put("whole", whole);
        return json;
    }

    /** Decodes the data; null if it is not UTF-8. */
    private static @Nullable String text(byte[] data) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(data))
                    .toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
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
        if (change.method().equals(HttpMethod.PUT)) {
            return write(path, new Operation.SetData(path, change.body(), version(change)), change)
                    .map(result -> stat(path, ((OperationResult.DataSet) result).stat()));
        }
        if (change.method().equals(HttpMethod.DELETE)) {
            return write(path, new Operation.Delete(path, version(change)), change)
                    .map(result -> AdminResponse.json(Map.of("path", path.value())));
        }
        return Mono.just(AdminResponse.error(
                HttpResponseStatus.METHOD_NOT_ALLOWED, "/znode supports only GET, POST, PUT and DELETE"));
    }

    private Mono<OperationResult> write(ZnodePath path, Operation operation, AdminWrite change) {
        Mono<OperationResult> plain = adminQuery
                .submit(new ClientRequest.Multi(List.of(operation), null), change.who())
                .map(reply -> ((ServerReply.MultiDone) reply).results().get(0));
        Zxid created = change.query().zxid("czxid");
        if (created == null) {
            return plain;
        }
        List<Condition> same = List.of(new Condition.Czxid(path, created));
        List<Operation> orGone = List.of(new Operation.Check(path, ANY_VERSION));
        return adminQuery
                .submit(new ClientRequest.When(same, List.of(operation), orGone, null), change.who())
                .cast(ServerReply.Chosen.class)
                .filter(ServerReply.Chosen::held)
                .map(chosen -> chosen.results().get(0))
                .onErrorResume(
                        AdminRequestException.having(HttpResponseStatus.NOT_IMPLEMENTED),
                        noConditions -> hasCzxid(path, created).flatMap(still -> still ? plain : Mono.empty()))
                .switchIfEmpty(Mono.error(() -> new AdminRequestException(
                        HttpResponseStatus.CONFLICT, path + " has been deleted and created again since " + created)));
    }

    /**
     * Checks the znode's czxid with a separate read, which is not atomic with the write. Used only while the ensemble's
     * semantics version is too old for conditional writes.
     */
    private Mono<Boolean> hasCzxid(ZnodePath path, Zxid created) {
        return adminQuery
                .submit(new ClientRequest.Sync(ReadStamp.NONE))
                .then(adminQuery.submit(new ClientRequest.GetAcl(path, ReadStamp.NONE)))
                .map(reply -> ((ServerReply.Access) reply).stat().czxid().equals(created));
    }

    private Mono<AdminResponse> create(ZnodePath path, AdminWrite change) {
        change.query().allowOnly(Set.of("path", "parents"));
        Set<CreateOption> options =
                change.query().number("parents", 0, 1, 0) == 1 ? Set.of(CreateOption.PARENTS) : Set.of();
        return adminQuery
                .submit(
                        new ClientRequest.Create(
                                path.value(), change.body(), CreateMode.PERSISTENT, null, null, options, null),
                        change.who())
                .map(reply -> stat(path, ((ServerReply.Created) reply).stat()));
    }

    private static int version(AdminWrite change) {
        change.query().allowOnly(Set.of("path", "version", "czxid"));
        return (int) change.query().number("version", ANY_VERSION, Integer.MAX_VALUE, ANY_VERSION);
    }

    private static AdminResponse stat(ZnodePath path, Stat stat) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("path", path.value());
        json.put("stat", PeerJson.stat(stat));
        return AdminResponse.json(json);
    }
}
