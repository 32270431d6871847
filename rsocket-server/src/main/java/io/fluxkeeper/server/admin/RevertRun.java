package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.past.RevertWriter;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Applies one plan for {@link RevertPage}, and builds a response that says how far it came, whether or not it failed. */
final class RevertRun {
    /** The longest wait for all the transactions of a plan. */
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A busy peer has not applied the transaction, so a retry is safe, and better than a half-reverted subtree. */
    private static final Retry WHILE_BUSY = Retry.backoff(6, Duration.ofMillis(50))
            .filter(failed -> failed instanceof RefusedException rejected && rejected.code() == ErrorCode.TOO_BUSY)
            .onRetryExhaustedThrow((retry, last) -> last.failure());

    private final List<Zxid> applied = new CopyOnWriteArrayList<>();
    private final RevertPlan plan;
    private final Zxid planned;

    /** @param planned the last transaction that the plan has seen */
    RevertRun(RevertPlan plan, Zxid planned) {
        this.plan = plan;
        this.planned = planned;
    }

    /** @param submit signals a rejection as a {@link RefusedException} */
    Mono<AdminResponse> apply(Function<ClientRequest, Mono<ServerReply>> submit) {
        return new RevertWriter(plan, next -> submit.apply(requestOf(next)).retryWhen(WHILE_BUSY))
                .apply()
                .doOnNext(applied::add)
                .then(Mono.fromSupplier(() -> AdminResponse.json(progress(undoPoint()))))
                .transform(Timeouts.after(
                        TIMEOUT,
                        Mono.error(() -> new AdminRequestException(
                                HttpResponseStatus.GATEWAY_TIMEOUT,
                                "the revert did not finish within " + TIMEOUT.toSeconds() + " s"))))
                .onErrorMap(RefusedException.class, rejected -> AdminQuery.errorOf(rejected.refused()))
                .onErrorResume(AdminRequestException.class, failed -> Mono.just(failure(failed)));
    }

    private static ClientRequest requestOf(RevertPlan.Transaction transaction) {
        return transaction.conditions().isEmpty()
                ? new ClientRequest.Multi(transaction.operations(), null)
                : new ClientRequest.When(transaction.conditions(), transaction.operations(), List.of(), null);
    }

    private @Nullable Zxid undoPoint() {
        return applied.isEmpty() ? null : RevertWriter.before(applied.get(0));
    }

    private AdminResponse failure(AdminRequestException failed) {
        boolean unknown = failed.status().equals(HttpResponseStatus.GATEWAY_TIMEOUT);
        Zxid before = unknown && applied.isEmpty() ? planned : undoPoint();
        String outcome = before == null
                ? "No transaction was applied"
                : applied.size() + " of " + plan.transactions().size() + " transactions were applied"
                        + (unknown ? ", and possibly one more" : "")
                        + ". Preview the revert again to finish it, or revert to zxid " + before + " to undo it";
        Map<String, @Nullable Object> json = progress(before);
        json.put("error", failed.getMessage() + ". " + outcome);
        return AdminResponse.json(failed.status(), json);
    }

    private Map<String, @Nullable Object> progress(@Nullable Zxid before) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("applied", applied.size());
        json.put("transactions", plan.transactions().size());
        json.put("before", before == null ? null : before.toString());
        json.put(
                "zxid",
                applied.isEmpty() ? null : applied.get(applied.size() - 1).toString());
        return json;
    }
}
