package io.fluxkeeper.client;

import io.fluxkeeper.client.call.RootPath;
import io.fluxkeeper.client.past.PlannedRevert;
import io.fluxkeeper.client.past.RevertWriter;
import io.fluxkeeper.client.support.ErrorResponses;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.PointInTime;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.LeftOut;
import io.fluxkeeper.core.revert.RevertException;
import io.fluxkeeper.core.revert.RevertOptions;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.core.revert.RevertStep;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The writes that would put a subtree back as it was; see {@link PastTree#previewRevert}. They are ordinary writes: watches see
 * them, ACLs and quotas apply, and they can be reverted in turn.
 */
public final class Revert {
    private final FluxkeeperClient absolute;
    private final RootPath root;
    private final PlannedRevert planned;
    private final RevertPlan plan;

    /**
     * How far a revert has come.
     *
     * @param applied the number of transactions applied so far
     * @param before the point just before the first of them. Reverting the subtree to it undoes this revert
     */
    public record Progress(int applied, Zxid before) {}

    private Revert(FluxkeeperClient absolute, RootPath root, PlannedRevert planned) {
        this.absolute = absolute;
        this.root = root;
        this.planned = planned;
        this.plan = planned.plan();
    }

    /** Runs a planner with absolute paths, and within this JVM's memory. */
    static Mono<Revert> preview(
            FluxkeeperClient client,
            RootPath root,
            String path,
            RevertOptions options,
            BiFunction<RevertOptions, PlannedRevert.Memory, Mono<PlannedRevert>> planner) {
        return root.checked(() -> {
            PlannedRevert.requireInside(ZnodePath.of(path), options.except());
            PlannedRevert.requireOnlyInside(ZnodePath.of(path), options.only());
            List<ZnodePath> except = options.except().stream()
                    .map(each -> root.resolve(each.value()))
                    .toList();
            long heap = Runtime.getRuntime().maxMemory();
            return planner.apply(
                            new RevertOptions(
                                    options.reopen(),
                                    options.partial(),
                                    except,
                                    options.progress(),
                                    options.overwrite(),
                                    options.only().stream()
                                            .map(each -> root.resolve(each.value()))
                                            .toList()),
                            new PlannedRevert.Memory(heap / 2, Math.min(PastTree.REVERT_BYTES_MAX, heap / 6)))
                    .map(planned -> new Revert(client.withoutRoot(), root, planned))
                    .onErrorMap(
                            RevertException.class, impossible -> ErrorResponses.exceptionOf(impossible.refused(), 0));
        });
    }

    /** The point that the subtree goes back to. */
    public PointInTime at() {
        return planned.at();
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

    /** The paths at or below which something is not restored. If there are none, all data, ACLs and counters come back. */
    public List<ZnodePath> leftOut() {
        return plan.leftOut().stream().map(path -> root.relative(path)).toList();
    }

    /** Why each path of {@link #leftOut} is left out, and which options would restore it. */
    public List<LeftOut> leftOutReasons() {
        return plan.reasons().stream()
                .map(left -> new LeftOut(
                        root.relative(left.path()), left.reason(), left.needsOverwrite(), left.needsReopen()))
                .toList();
    }

    /** What the revert does that can harm running programs, such as dropping queued elements or lowering a counter. */
    public List<String> warnings() {
        return plan.warnings();
    }

    /** The few znodes to overwrite that were written last. If the {@link #code} keeps changing, leave them out. */
    public List<ZnodePath> lastWritten() {
        return plan.lastWritten().stream().map(path -> root.relative(path)).toList();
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
     * {@link #at} has the rest. A {@link RevertOptions#partial} revert writes all the other znodes before it fails for changed ones.
     */
    public Flux<Progress> applyWithProgress() {
        return applyWithProgress(changed -> {});
    }

    /** @param changed receives each znode that is not written because of a change after the preview. It must not block */
    public Flux<Progress> applyWithProgress(Consumer<ZnodePath> changed) {
        return root.relative(RevertWriter.apply(
                        planned, new Ensemble(absolute.raw(), path -> changed.accept(root.relative(path))))
                .map(zxid -> new Progress(1, RevertWriter.before(zxid)))
                .scan((earlier, next) -> new Progress(earlier.applied() + 1, earlier.before())));
    }

    private record Ensemble(RawClient client, Consumer<ZnodePath> changed) implements RevertWriter.Target {
        @Override
        public void onConflict(ZnodePath path) {
            changed.accept(path);
        }

        @Override
        public Mono<? extends ServerReply> write(List<Condition> conditions, List<Operation> operations) {
            return conditions.isEmpty() ? client.multi(operations) : client.when(conditions, operations, List.of());
        }

        @Override
        public Mono<Stat> stat(ZnodePath path) {
            return client.exists(path.value());
        }
    }
}
