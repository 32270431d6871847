package io.fluxkeeper.client.past;

import io.fluxkeeper.client.BadVersionException;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.support.SplitWrites;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.Condition;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.protocol.Operation;
import io.fluxkeeper.core.protocol.RecipeOperation;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.revert.RevertPlan;
import io.fluxkeeper.core.revert.RevertWrite;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Applies the transactions of a plan, one after another. */
public final class RevertWriter {
    private static final int READS_AT_ONCE = 16;

    /** The ensemble. It signals a rejection as a {@link RefusedException}. */
    public interface Target {
        /** Sends {@code znode.when}, or {@code znode.multi} if there are no conditions. */
        Mono<? extends ServerReply> write(List<Condition> conditions, List<Operation> operations);

        /** Empty if the znode does not exist. */
        Mono<Stat> stat(ZnodePath path);

        /** Reports a znode that is not written, because it has changed since the plan. */
        default void onConflict(ZnodePath path) {}
    }

    private final PlannedRevert planned;
    private final Target target;
    private final PastValues values;
    private final Set<ZnodePath> conflicts = new TreeSet<>();
    private Zxid conflictZxid = Zxid.ZERO;
    private int applied;

    private RevertWriter(PlannedRevert planned, Target target) {
        this.planned = planned;
        this.target = target;
        this.values = new PastValues(planned.pages(), planned.at());
    }

    /**
     * Emits the zxid of each applied transaction. Fails with {@link BadVersionException} if znodes have changed since the plan. A partial
     * revert first writes all the others.
     */
    public static Flux<Zxid> apply(PlannedRevert planned, Target target) {
        return Flux.defer(() -> new RevertWriter(planned, target).applyAll());
    }

    /** Returns the point just before a transaction. Reverting to it undoes that transaction and all later ones. */
    public static Zxid before(Zxid transaction) {
        return new Zxid(transaction.value() - 1);
    }

    private Flux<Zxid> applyAll() {
        List<List<RevertWrite>> transactions = planned.plan().transactions();
        boolean atomic = transactions.size() == 1 && !planned.partial();
        return Flux.fromIterable(transactions)
                .concatMap(
                        writes -> Flux.fromIterable(writes)
                                .concatMap(values::fill, 0)
                                .collectList()
                                .flatMapMany(filled -> atomic ? send(filled) : SplitWrites.send(filled, this::send)),
                        0)
                .doOnNext(zxid -> applied++)
                .concatWith(Mono.defer(() -> conflicts.isEmpty()
                        ? Mono.empty()
                        : Mono.error(conflict("only the other znodes were reverted"))));
    }

    /** Each attempt that fails removes at least one operation. */
    private Mono<Zxid> send(List<RevertWrite> writes) {
        List<RevertWrite> left = new ArrayList<>(writes);
        return Mono.defer(() -> attempt(left)).repeat(() -> !left.isEmpty()).singleOrEmpty();
    }

    private Mono<Zxid> attempt(List<RevertWrite> left) {
        List<Condition> conditions =
                left.stream().flatMap(write -> write.conditions().stream()).toList();
        List<Operation> operations =
                left.stream().flatMap(write -> write.operations().stream()).toList();
        return target.write(conditions, operations)
                .flatMap(reply -> {
                    if (reply instanceof ServerReply.Chosen chosen && !chosen.held()) {
                        return changed(left).flatMap(paths -> leaveOut(left, reply.zxid(), paths::contains));
                    }
                    left.clear();
                    return Mono.just(reply.zxid());
                })
                .onErrorResume(RefusedException.class, refused -> {
                    Integer index = refused.refused().failedOperation();
                    if (index == null || !isConflict(refused.code(), operations.get(index))) {
                        return Mono.error(refused);
                    }
                    ZnodePath path = ZnodePath.of(operations.get(index).target());
                    boolean orphan =
                            refused.code() == ErrorCode.NO_NODE && operations.get(index) instanceof Operation.Create;
                    List<RevertWrite> counter =
                            refused.code() == ErrorCode.NODE_EXISTS ? counterOf(path, operations) : List.of();
                    return leaveOut(
                                    left,
                                    refused.zxid(),
                                    orphan ? Objects.requireNonNull(path.parent())::contains : path::equals)
                            .doOnSuccess(none -> left.addAll(0, counter));
                });
    }

    /** A directory that another client has created may have an ACL under which its counter cannot be raised. */
    private boolean isConflict(ErrorCode code, Operation failed) {
        return RevertPlan.isConflict(code)
                || code == ErrorCode.NO_AUTH
                        && failed instanceof RecipeOperation.Sequence counter
                        && conflicts.contains(counter.path());
    }

    /** A directory that another client has created still needs its counter, or it would give out the names of restored children. */
    private static List<RevertWrite> counterOf(ZnodePath path, List<Operation> operations) {
        return operations.stream()
                .filter(operation -> operation instanceof RecipeOperation.Sequence sequence
                        && sequence.path().equals(path))
                .map(operation -> new RevertWrite(path, null, List.of(operation), null))
                .toList();
    }

    private Mono<Set<ZnodePath>> changed(List<RevertWrite> writes) {
        return Flux.fromIterable(writes)
                .mapNotNull(RevertWrite::condition)
                .flatMap(
                        condition -> target.stat(condition.path())
                                .filter(stat -> stat.mzxid().equals(condition.mzxid())
                                        && stat.aversion() == condition.aversion())
                                .hasElement()
                                .filter(unchanged -> !unchanged)
                                .map(changed -> condition.path()),
                        READS_AT_ONCE)
                .collect(Collectors.toSet());
    }

    private Mono<Zxid> leaveOut(List<RevertWrite> left, Zxid zxid, Predicate<ZnodePath> changed) {
        Predicate<ZnodePath> blamed = left.stream().map(RevertWrite::path).anyMatch(changed) ? changed : path -> true;
        left.stream().map(RevertWrite::path).filter(blamed).forEach(path -> {
            conflicts.add(path);
            target.onConflict(path);
        });
        left.removeIf(write -> blamed.test(write.path()));
        conflictZxid = zxid;
        return planned.partial()
                ? Mono.empty()
                : Mono.error(conflict(
                        applied == 0
                                ? "nothing was reverted"
                                : "the revert stopped after " + applied + " of "
                                        + Math.max(
                                                applied + 1,
                                                planned.plan().transactions().size()) + " transactions"));
    }

    private BadVersionException conflict(String outcome) {
        return new BadVersionException(ServerReply.Refused.at(
                conflictZxid,
                ErrorCode.BAD_VERSION,
                conflicts.iterator().next().value(),
                RevertPlan.names(conflicts) + (conflicts.size() == 1 ? " has" : " have")
                        + " changed since the preview, so " + outcome));
    }
}
