package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.past.PlannedRevert;
import io.fluxkeeper.client.past.RevertWriter;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.ReadStamp;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.LeftOut;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminRequestException;
import io.fluxkeeper.server.admin.AdminEndpoint.AdminResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Applies one plan for {@link RevertPage}, and builds a response that says how far it came, whether or not it failed. */
final class RevertRun implements RevertWriter.Target {
    /** The longest wait for all the transactions of a plan. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** A busy peer has not applied the transaction, so a retry is safe, and better than a half-reverted subtree. */
    private static final Retry WHILE_BUSY = Retry.backoff(6, Duration.ofMillis(50))
            .filter(failed -> failed instanceof RefusedException rejected && rejected.code() == ErrorCode.TOO_BUSY)
            .onRetryExhaustedThrow((retry, last) -> last.failure());

    private final List<Zxid> applied = new CopyOnWriteArrayList<>();
    private final Map<ZnodePath, LeftOut> leftOut = new ConcurrentSkipListMap<>();
    private final RevertPlan plan;
    private final PlannedRevert planned;
    private final long leftOutListed;
    private final Function<ClientRequest, Mono<ServerReply>> submit;

    /** @param submit signals a rejection as a {@link RefusedException} */
    RevertRun(PlannedRevert planned, long leftOutListed, Function<ClientRequest, Mono<ServerReply>> submit) {
        this.plan = planned.plan();
        this.planned = planned;
        this.leftOutListed = leftOutListed;
        this.submit = submit;
        plan.reasons().forEach(left -> leftOut.put(left.path(), left));
    }

    Mono<AdminResponse> apply() {
        return RevertWriter.apply(planned, this)
                .doOnNext(applied::add)
                .onErrorComplete(failed -> planned.partial() && failed instanceof BadVersionException)
                .then(Mono.fromSupplier(() -> AdminResponse.json(progress(undoPoint()))))
                .transform(Timeouts.after(
                        TIMEOUT,
                        Mono.error(() -> new AdminRequestException(
                                HttpResponseStatus.GATEWAY_TIMEOUT,
                                "the revert did not finish within " + TIMEOUT.toSeconds() + " s"))))
                .onErrorMap(RefusedException.class, rejected -> AdminQuery.errorOf(rejected.refused()))
                .onErrorResume(AdminRequestException.class, failed -> Mono.just(failure(failed)));
    }

    @Override
    public Mono<ServerReply> write(List<Condition> conditions, List<Operation> operations) {
        return submit.apply(
                        conditions.isEmpty()
                                ? new ClientRequest.Multi(operations, null)
                                : new ClientRequest.When(conditions, operations, List.of(), null))
                .retryWhen(WHILE_BUSY);
    }

    @Override
    public Mono<Stat> stat(ZnodePath path) {
        return submit.apply(new ClientRequest.Exists(path, ReadStamp.NONE))
                .retryWhen(WHILE_BUSY)
                .cast(ServerReply.Existence.class)
                .mapNotNull(ServerReply.Existence::stat);
    }

    @Override
    public void onConflict(ZnodePath path) {
        leftOut.put(path, new LeftOut(path, LeftOut.CHANGED));
    }

    private @Nullable Zxid undoPoint() {
        return applied.isEmpty() ? null : RevertWriter.before(applied.get(0));
    }

    private AdminResponse failure(AdminRequestException failed) {
        boolean unknown = failed.status().equals(HttpResponseStatus.GATEWAY_TIMEOUT);
        Zxid before = unknown && applied.isEmpty() ? planned.read() : undoPoint();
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
        json.put("leftOutCount", leftOut.size());
        json.put("leftOut", LeftOutJson.first(leftOut.values(), leftOutListed));
        json.put("restoredBy", LeftOutJson.parametersFor(leftOut.values()));
        json.put("before", before == null ? null : before.toString());
        json.put(
                "zxid",
                applied.isEmpty() ? null : applied.get(applied.size() - 1).toString());
        return json;
    }
}
