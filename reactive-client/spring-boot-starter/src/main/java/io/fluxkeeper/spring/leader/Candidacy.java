package io.fluxkeeper.spring.leader;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.leader.Election;
import io.fluxkeeper.client.recipe.leader.Term;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.WorkScope;
import io.fluxkeeper.core.znode.ZnodePath;
import io.fluxkeeper.spring.StarterThreads;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * This instance's candidacy in one election. A leadership term always begins on the client's event loop. The term can
 * end on the event loop, on a timer thread, or on the thread that shuts the application down.
 */
final class Candidacy {
    private static final Logger LOG = LoggerFactory.getLogger(Candidacy.class);

    private final FluxkeeperClient client;
    private final ZnodePath path;
    private final Consumer<Boolean> onChange;
    private volatile Disposable candidacy = Disposables.disposed();
    private volatile boolean joined;
    private volatile boolean held;

    /** Whether the application uses the election outside {@link LeaderOnly} methods, in work whose end this class cannot see. */
    private volatile boolean usedDirectly;

    private volatile @Nullable LeaderTask latest;

    /** The tasks of earlier terms whose blocking methods were still running when the latest term began. */
    private volatile List<LeaderTask> overrunning = List.of();

    Candidacy(FluxkeeperClient client, ZnodePath path, Consumer<Boolean> onChange) {
        this.client = client;
        this.path = path;
        this.onChange = onChange;
    }

    void join() {
        joined = true;
        candidacy = Election.of(path.value())
                .lead(
                        client,
                        term -> Mono.deferContextual(context -> Mono.using(
                                () -> begin(term, Objects.requireNonNull(WorkScope.of(context))),
                                leaderTask -> Mono.never(),
                                this::end)))
                .retryWhen(RetryPolicy.untilPermitted("the candidacy in the election " + path))
                .subscribe(
                        null,
                        failed -> LOG.error(
                                "This instance cannot take part in the leader election {}: {}",
                                path,
                                failed.getMessage()));
    }

    private LeaderTask begin(Term term, WorkScope scope) {
        LeaderTask leaderTask = new LeaderTask(term, scope);
        overrunning = Stream.concat(overrunning.stream(), Stream.ofNullable(latest))
                .filter(LeaderTask::isBlocking)
                .toList();
        latest = leaderTask;
        onChange.accept(true);
        return leaderTask;
    }

    private void end(LeaderTask leaderTask) {
        leaderTask.end();
        onChange.accept(false);
    }

    /**
     * Returns the task of the current term; empty if this instance is not the leader or its session lease has run out.
     * The lease check matters after a long process pause: another instance may already be the leader, although the
     * timer that ends this term has not fired yet. Also empty for a method that has outlasted an earlier term, whose
     * stale writes would otherwise pass the new term's fence.
     */
    Optional<LeaderTask> currentTask() {
        return Optional.ofNullable(latest)
                .filter(leaderTask ->
                        joined && !leaderTask.isOver() && !client.leaseLeft().isZero())
                .filter(leaderTask -> overrunning.stream().noneMatch(LeaderTask::runsOnCurrentThread));
    }

    void markUsedDirectly() {
        if (!usedDirectly
                && currentTask().filter(LeaderTask::runsOnCurrentThread).isEmpty()) {
            synchronized (this) {
                usedDirectly = true;
            }
        }
    }

    /** Only the thread proves that a read is a guarded method's own. On any other thread, it may be that of another job. */
    void markRead() {
        if (!usedDirectly
                && currentTask().filter(LeaderTask::startsOnCurrentThread).isEmpty()) {
            markUsedDirectly();
        }
    }

    /** Keeps a successor from taking over until the result is disposed, even after {@link #withdraw}. */
    Disposable holdIfUsedDirectly() {
        Optional<Disposable> hold = currentTask().filter(task -> usedDirectly).map(LeaderTask::hold);
        held = hold.isPresent();
        return hold.orElseGet(Disposables::disposed);
    }

    /** Leaves the election at once if not the leader, and otherwise after {@link LeaderTask#awaitIdle} unless it is used directly. */
    void leaveWhenIdle(long blockingDeadline, long monoDeadline) {
        currentTask()
                .ifPresentOrElse(
                        task -> StarterThreads.SCHEDULER.schedule(() -> {
                            task.awaitIdle(blockingDeadline, monoDeadline);
                            leaveUnlessUsedDirectly();
                        }),
                        this::leave);
    }

    private void leaveUnlessUsedDirectly() {
        synchronized (this) { // a concurrent reader either keeps the election or finds no term
            if (usedDirectly) {
                LOG.warn(
                        "This instance keeps the election {} until its web server has stopped, and its @LeaderOnly methods run nowhere"
                                + " meanwhile, because standFor, isLeader or term was called outside the body of such a method",
                        path);
                return;
            }
            joined = false;
        }
        leave();
    }

    private void leave() {
        joined = false;
        candidacy.dispose();
    }

    /**
     * Interrupts any running {@link LeaderOnly} methods, and leaves the election once they have returned. The returned
     * {@code Mono} completes when the methods have returned or the timeout has passed.
     */
    Mono<Void> withdraw(Duration timeout) {
        leave();
        return Mono.justOrEmpty(latest)
                .doOnNext(LeaderTask::end)
                .filter(task -> !held)
                .flatMap(LeaderTask::returned)
                .timeout(
                        timeout,
                        Mono.fromRunnable(() -> LOG.warn(
                                "A @LeaderOnly method is still running after being interrupted; this instance stays"
                                        + " the leader of {} until the method returns or the session ends",
                                path)));
    }
}
