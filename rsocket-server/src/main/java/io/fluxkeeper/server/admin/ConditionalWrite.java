package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.OperationResult;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * A write that is applied only if the znode matches the request's optional {@code version} and {@code czxid}
 * parameters. The version alone cannot detect that a znode was deleted and recreated, because the version then restarts
 * at 0.
 */
record ConditionalWrite(AdminQuery adminQuery, AdminWrite change) {
    /** The transaction of a write, and the result of its last operation. */
    record Applied(Zxid zxid, OperationResult result) {}

    int version() {
        int version =
                (int) change.query().number("version", Integer.MIN_VALUE, Integer.MAX_VALUE, Operation.ANY_VERSION);
        return AdminRequestException.validated(() -> new Operation.Check(ZnodePath.ROOT, version))
                .version();
    }

    /** Applies the operations atomically if the znode has the expected czxid. */
    Mono<Applied> submit(ZnodePath path, Operation... operations) {
        Zxid created = change.query().zxid("czxid");
        if (created == null) {
            return adminQuery
                    .submit(new ClientRequest.Multi(List.of(operations), null), change.who())
                    .map(reply -> new Applied(
                            reply.zxid(),
                            ((ServerReply.MultiDone) reply).results().get(operations.length - 1)));
        }
        List<Condition> same = List.of(new Condition.Czxid(path, created));
        List<Operation> orGone = List.of(new Operation.Check(path, Operation.ANY_VERSION));
        return adminQuery
                .submit(new ClientRequest.When(same, List.of(operations), orGone, null), change.who())
                .cast(ServerReply.Chosen.class)
                .filter(ServerReply.Chosen::held)
                .map(chosen -> new Applied(chosen.zxid(), chosen.results().get(operations.length - 1)))
                .switchIfEmpty(Mono.error(() -> new AdminRequestException(
                        HttpResponseStatus.CONFLICT,
                        path + " has been deleted and created again; its czxid is no longer " + created)));
    }
}
