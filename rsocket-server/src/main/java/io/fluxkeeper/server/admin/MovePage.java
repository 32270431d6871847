package io.fluxkeeper.server.admin;

import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.SubtreeMove;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import reactor.core.publisher.Mono;

/** {@code /move?path=/a&to=/b}: POST moves a subtree in one transaction, unless it changes while it is read. */
public record MovePage(AdminQuery adminQuery) implements AdminEndpoint {
    /** A move reads its znodes one after the other. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private record Moved(String path, String to, int znodes, String zxid) {}

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        throw new AdminRequestException(HttpResponseStatus.METHOD_NOT_ALLOWED, "/move supports only POST");
    }

    @Override
    public Duration timeout() {
        return TIMEOUT;
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        if (!change.method().equals(HttpMethod.POST)) {
            throw change.wrongMethod("POST");
        }
        change.query().allowOnly(Set.of("path", "to"));
        ZnodePath from = change.query().requiredZnode("path");
        ZnodePath to = change.query().requiredZnode("to");
        SubtreeMove move = AdminRequestException.validated(() -> new SubtreeMove(from, to));
        return adminQuery
                .submit(new ClientRequest.Exists(move.quotas(), ReadStamp.NONE))
                .filter(reply -> ((ServerReply.Existence) reply).stat() != null)
                .flatMap(_ -> Mono.error(AdminQuery.errorOf(move.quotaRefusal())))
                .thenMany(Mono.defer(() -> readNext(move)).repeat(() -> move.next() != null))
                .then(Mono.defer(() -> adminQuery.submit(
                        new ClientRequest.When(move.conditions(), move.operations(), List.of(), null), change.who())))
                .cast(ServerReply.Chosen.class)
                .filter(ServerReply.Chosen::held)
                .map(done -> AdminResponse.json(new Moved(
                        from.value(), to.value(), move.znodes(), done.zxid().toString())))
                .switchIfEmpty(Mono.error(() -> new AdminRequestException(
                        HttpResponseStatus.CONFLICT,
                        "nothing was moved: " + from + " has changed meanwhile; try again")));
    }

    /** The data is read first, so that its condition also covers a znode that is recreated before its ACL is read. */
    private Mono<Void> readNext(SubtreeMove move) {
        ZnodePath path = Objects.requireNonNull(move.next());
        Mono<ServerReply.Access> access = adminQuery
                .submit(new ClientRequest.GetAcl(path, ReadStamp.NONE))
                .cast(ServerReply.Access.class);
        Mono<List<String>> children = adminQuery
                .submit(new ClientRequest.ListChildren(path, null, SubtreeMove.ZNODES_MAX, false, ReadStamp.NONE))
                .cast(ServerReply.Listed.class)
                .map(listed -> listed.children().stream().map(ListedChild::name).toList());
        return adminQuery
                .submit(new ClientRequest.GetData(path, ReadStamp.NONE))
                .cast(ServerReply.Data.class)
                .flatMap(value ->
                        Mono.zip(access, children).mapNotNull(read -> move.add(value, read.getT1(), read.getT2())))
                .flatMap(refusal -> Mono.error(AdminQuery.errorOf(refusal)));
    }
}
