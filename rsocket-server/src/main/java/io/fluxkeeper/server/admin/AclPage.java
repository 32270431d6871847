package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.AclFormat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /acl?path=/a}: returns a znode's ACL in the format of {@code getacl}. PUT replaces the ACL with the entries in
 * the request body. PUT is a {@link ConditionalWrite}; its {@code version} parameter is compared with the znode's
 * {@code aversion}.
 */
public record AclPage(AdminQuery adminQuery) implements AdminEndpoint {
    /** The maximum size of a request body. The longest ACL fits even if all its characters are escaped. */
    private static final int BODY_BYTES_MAX = 16 * Operation.ACL_CHARACTERS_MAX;

    private record Entries(String path, Map<String, @Nullable Object> stat, List<String> acl) {}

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
        change.query().allowOnly(Set.of("path", "version", "czxid"));
        ZnodePath path = change.query().znode("path");
        ConditionalWrite write = new ConditionalWrite(adminQuery, change);
        Operation set = AdminRequestException.validated(
                () -> new Operation.SetAcl(path, AclFormat.parseLines(change.text(BODY_BYTES_MAX)), write.version()));
        return write.submit(path, set)
                .map(done -> ZnodePage.stat(path, ((OperationResult.AclSet) done.result()).stat()));
    }
}
