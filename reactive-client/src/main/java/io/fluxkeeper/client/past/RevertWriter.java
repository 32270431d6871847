package io.fluxkeeper.client.past;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.RevertPlan;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Applies the transactions of a plan, one after another.
 *
 * @param submit sends a transaction as {@code znode.when}, or as {@code znode.multi} if it has no conditions. It signals a
 *     rejection as a {@link RefusedException}
 */
public record RevertWriter(RevertPlan plan, Function<RevertPlan.Transaction, Mono<? extends ServerReply>> submit) {
    /** Emits the zxid of each applied transaction. Fails with {@link BadVersionException} if a znode has changed since the plan. */
    public Flux<Zxid> apply() {
        return Flux.range(0, plan.transactions().size()).concatMap(this::applyOne, 0);
    }

    /** Returns the point just before a transaction. Reverting to it undoes that transaction and all later ones. */
    public static Zxid before(Zxid transaction) {
        return new Zxid(transaction.value() - 1);
    }

    private Mono<Zxid> applyOne(int index) {
        return submit.apply(plan.transactions().get(index))
                .map(reply -> {
                    if (reply instanceof ServerReply.Chosen chosen && !chosen.held()) {
                        throw conflict(index, chosen.zxid(), null);
                    }
                    return reply.zxid();
                })
                .onErrorMap(
                        RefusedException.class,
                        refused -> RevertPlan.isConflict(refused.code())
                                ? conflict(index, refused.zxid(), refused.path())
                                : refused);
    }

    private BadVersionException conflict(int applied, Zxid zxid, @Nullable String path) {
        String message = (path == null ? "a znode" : path) + " has changed since the preview, so "
                + (applied == 0
                        ? "nothing was reverted"
                        : "the revert stopped after " + applied + " of "
                                + plan.transactions().size() + " transactions");
        return new BadVersionException(
                new ServerReply.Refused(zxid, ErrorCode.BAD_VERSION, path, message, null, null, null, null));
    }
}
