package io.fluxkeeper.client;

import io.fluxkeeper.client.past.RevertWriter;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.core.revert.RevertStep;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The writes that would put a subtree back as it was; see {@link PastTree#previewRevert}. They are ordinary writes: watches see
 * them, ACLs and quotas apply, and they can be reverted in turn.
 */
public final class Revert {
    private final FluxkeeperClient absolute;
    private final RootPath root;
    private final PointInTime at;
    private final RevertPlan plan;

    /**
     * How far a revert has come.
     *
     * @param applied the number of transactions applied so far
     * @param before the point just before the first of them. Reverting the subtree to it undoes this revert
     */
    public record Progress(int applied, Zxid before) {}

    Revert(FluxkeeperClient absolute, RootPath root, PointInTime at, RevertPlan plan) {
        this.absolute = absolute;
        this.root = root;
        this.at = at;
        this.plan = plan;
    }

    /** The point that the subtree goes back to. */
    public PointInTime at() {
        return at;
    }

    /** What happens at each path that is different now, in path order. */
    public List<RevertStep> steps() {
        return root.isNone()
                ? plan.steps()
                : plan.steps().stream()
                        .map(step -> new RevertStep(
                                root.relative(step.path()), step.action(), step.data(), step.acl(), step.note()))
                        .toList();
    }

    /** The number of transactions. The revert is atomic if this is 1, and has nothing to write if it is 0. */
    public int transactions() {
        return plan.transactions().size();
    }

    /** A short text that is equal for two previews only if they make the same changes to the same versions. */
    public String code() {
        return plan.code();
    }

    /** Like {@link #applyWithProgress}, but emits only {@link Progress#before}. Empty if there is nothing to write. */
    public Mono<Zxid> apply() {
        return applyWithProgress().takeLast(1).singleOrEmpty().map(Progress::before);
    }

    /**
     * Applies the transactions one after another, and emits after each. Fails with {@link BadVersionException} instead of overwriting
     * a change that was made after the preview. After a failure or a cancellation, the applied transactions stay, and a new preview for
     * {@link #at} has the rest.
     */
    public Flux<Progress> applyWithProgress() {
        return root.relative(new RevertWriter(plan, this::submit)
                .apply()
                .map(zxid -> new Progress(1, RevertWriter.before(zxid)))
                .scan((earlier, next) -> new Progress(earlier.applied() + 1, earlier.before())));
    }

    private Mono<? extends ServerReply> submit(RevertPlan.Transaction transaction) {
        return transaction.conditions().isEmpty()
                ? absolute.raw().multi(transaction.operations())
                : absolute.raw().when(transaction.conditions(), transaction.operations(), List.of());
    }
}
