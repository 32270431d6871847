package io.fluxkeeper.server.admin;

import io.fluxkeeper.client.past.PlannedRevert;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.revert.RevertException;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.core.revert.RevertStep;
import io.fluxkeeper.core.znode.ZnodePath;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * {@code /revert?path=/a&at=4:17}: previews a revert. POST applies it. The peer keeps nothing between the two: POST plans again, and
 * writes only if the new plan has the {@code code} of the preview. A partial revert instead leaves out what has changed since.
 */
public record RevertPage(LocalPast past) implements AdminEndpoint {
    /** The limit on a plan's list of znodes, in which about 20,000 fit per 16 MiB. */
    private static final long PLAN_BYTES_MAX =
            Math.max(16 << 20, Runtime.getRuntime().maxMemory() / 16);

    private static final PlannedRevert.Memory MEMORY = new PlannedRevert.Memory(PLAN_BYTES_MAX, 8 << 20);

    /** The length of each list in a response, unless {@code limit} says otherwise. */
    private static final int STEPS_LISTED = 100;

    private static final int STEPS_MAX = 100_000;

    private record Step(
            String path,
            RevertStep.Action action,
            boolean data,
            boolean acl,
            @Nullable String note) {}

    private record Preview(
            String path,
            String at,
            String code,
            int transactions,
            Map<RevertStep.Action, Integer> counts,
            List<Step> steps,
            int noteCount,
            List<Step> notes,
            int leftOutCount,
            List<String> warnings,
            List<LeftOutJson> leftOut,
            List<String> restoredBy) {}

    /** This exceeds the limits on planning and writing, whose errors say more than the port's. */
    @Override
    public Duration timeout() {
        return LocalPast.READ_TIMEOUT.plus(RevertRun.TIMEOUT).plusSeconds(1);
    }

    @Override
    public Mono<AdminResponse> answer(AdminRequest query) {
        query.allowOnly(Set.of("path", "at", "deletion", "reopen", "partial", "except", "overwrite", "skip", "limit"));
        return preview(RevertRequest.parse(query, ""), query);
    }

    private Mono<AdminResponse> preview(RevertRequest request, AdminRequest query) {
        long limit = query.number("limit", 1, STEPS_MAX, STEPS_LISTED);
        return past.exclusively(
                () -> plan(request, null).map(planned -> AdminResponse.json(previewOf(request, planned, limit))));
    }

    @Override
    public boolean canChange() {
        return true;
    }

    @Override
    public Mono<AdminResponse> change(AdminWrite change) {
        if (!change.method().equals(HttpMethod.POST)) {
            throw change.wrongMethod("GET and POST");
        }
        AdminRequest query = change.query();
        query.allowOnly(Set.of(
                "path",
                "at",
                "deletion",
                "reopen",
                "partial",
                "except",
                "overwrite",
                "skip",
                "only",
                "code",
                "preview",
                "limit"));
        RevertRequest request = RevertRequest.parse(query, change.text(AdminWrite.BODY_BYTES_MAX));
        if (RevertRequest.isSet(query, "preview")) {
            return preview(request, query);
        }
        String code = query.text("code");
        if (code == null) {
            throw new AdminRequestException("the parameter code is required; GET /revert returns it with the preview");
        }
        long limit = query.number("limit", 1, STEPS_MAX, STEPS_LISTED);
        Zxid previewed = request.previewedAt(code);
        return past.exclusively(() -> plan(request, previewed).flatMap(planned -> {
            if (previewed == null && !RevertRequest.isCodeOf(planned, code)) {
                throw outdated(planned);
            }
            return new RevertRun(planned, limit, write -> past.submit(write, change.who())).apply();
        }));
    }

    private static AdminRequestException outdated(PlannedRevert planned) {
        List<ZnodePath> lastWritten = planned.plan().lastWritten();
        String advice = planned.partial()
                ? ", and pass its code and its at with the same parameters"
                : lastWritten.isEmpty()
                        ? ""
                        : ", and leave out the znodes that keep changing. Written last: "
                                + RevertPlan.names(lastWritten);
        return new AdminRequestException(
                HttpResponseStatus.CONFLICT,
                "the subtree has changed since the preview, so nothing was reverted; preview the revert again"
                        + advice);
    }

    private Mono<PlannedRevert> plan(RevertRequest request, @Nullable Zxid previewed) {
        return LocalPast.bounded(request.plan(past.pages(request.path()), MEMORY, previewed))
                .onErrorMap(RevertException.class, RevertPage::errorOf);
    }

    private static AdminRequestException errorOf(RevertException impossible) {
        return switch (impossible.refused().code()) {
            case REPLY_TOO_LARGE ->
                new AdminRequestException(
                        "the list of changed znodes takes more than " + (PLAN_BYTES_MAX >> 20)
                                + " MiB, which is the limit of the admin port: use 'fluxkeeper revert', or revert smaller subtrees");
            case PAST_INCOMPLETE ->
                new AdminRequestException(
                        HttpResponseStatus.GONE,
                        impossible.refused().message() + ". The option Partial (partial=1) restores all that is kept");
            default -> AdminQuery.errorOf(impossible.refused());
        };
    }

    private static Preview previewOf(RevertRequest request, PlannedRevert planned, long limit) {
        RevertPlan plan = planned.plan();
        Map<RevertStep.Action, Integer> counts = new EnumMap<>(RevertStep.Action.class);
        for (RevertStep.Action action : RevertStep.Action.values()) {
            counts.put(action, 0);
        }
        plan.steps().forEach(step -> counts.merge(step.action(), 1, Integer::sum));
        List<RevertStep> noted =
                plan.steps().stream().filter(step -> step.note() != null).toList();
        return new Preview(
                request.path().value(),
                PastJson.point(planned.at()),
                request.codeOf(planned),
                plan.transactions().size(),
                counts,
                first(plan.steps(), limit),
                noted.size(),
                first(noted, STEPS_LISTED),
                plan.leftOut().size(),
                plan.warnings(),
                LeftOutJson.first(plan.reasons(), STEPS_LISTED),
                LeftOutJson.parametersFor(plan.reasons()));
    }

    private static List<Step> first(List<RevertStep> steps, long limit) {
        return steps.stream()
                .limit(limit)
                .map(step -> new Step(step.path().value(), step.action(), step.data(), step.acl(), step.note()))
                .toList();
    }
}
