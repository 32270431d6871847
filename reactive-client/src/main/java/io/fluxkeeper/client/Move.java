package io.fluxkeeper.client;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.protocol.SubtreeMove;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Mono;

/**
 * Reads a subtree, and moves it if it has not changed since.
 *
 * @param client has no root, since the paths are absolute
 */
record Move(RawClient client, ZnodePath from, ZnodePath to) {
    private static final int ATTEMPTS_MAX = 5;

    /** Emits the number of znodes that were moved. */
    Mono<Integer> run() {
        return Mono.defer(() -> attempt(new SubtreeMove(from, to)))
                .repeat(ATTEMPTS_MAX - 1)
                .next()
                .switchIfEmpty(Mono.error(() -> new RefusedException(ServerReply.Refused.at(
                        Zxid.ZERO,
                        ErrorCode.BAD_VERSION,
                        from.value(),
                        "nothing was moved: " + from + " keeps changing; stop its writers first"))));
    }

    /** Completes empty if the subtree has changed. */
    private Mono<Integer> attempt(SubtreeMove move) {
        return client.exists(move.quotas().value())
                .flatMap(_ -> Mono.error(new RefusedException(move.quotaRefusal())))
                .thenMany(Mono.defer(() -> readNext(move)).repeat(() -> move.next() != null))
                .then(Mono.just(move))
                .onErrorComplete(failure -> failure instanceof NoNodeException && move.znodes() > 0)
                .flatMap(plan -> client.when(plan.conditions(), plan.operations(), List.of()))
                .onErrorComplete(NotEmptyException.class)
                .filter(ServerReply.Chosen::held)
                .map(_ -> move.znodes());
    }

    /** The data is read first, so the condition on the data also covers a znode that is recreated before its ACL is read. */
    private Mono<Void> readNext(SubtreeMove move) {
        String path = Objects.requireNonNull(move.next()).value();
        return client.get(path)
                .flatMap(value -> Mono.zip(client.acl(path), childrenOf(path, value))
                        .mapNotNull(read -> move.add(value, read.getT1(), read.getT2())))
                .flatMap(refusal -> Mono.error(new RefusedException(refusal)));
    }

    private Mono<List<String>> childrenOf(String path, ServerReply.Data value) {
        return value.stat().numChildren() == 0
                ? Mono.just(List.of())
                : client.childNames(ChildrenSpec.of(path))
                        .take(SubtreeMove.ZNODES_MAX)
                        .collectList();
    }
}
