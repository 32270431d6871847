package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.ClientInternals;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.SerialExecutor;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * The grant znodes of one {@link Registration}. Each {@link Holding} has a grant, which its fence checks and whose name
 * is never reused. The worker deletes the grant before it reports the partition as released, so the fence is invalid
 * before the next owner starts, whichever release that owner and the assigner run. Accessed serially, through
 * {@link SerialExecutor}.
 *
 * <p>If a quota has no room for a grant per partition, the remaining partitions share one. When one of them is lost, the
 * worker gives up all of them, replaces the grant, and resumes those that it still has.
 */
final class Grants {
    private static final Logger LOG = LoggerFactory.getLogger(Grants.class);

    /**
     * How many of a session's ephemeral znodes may be grants. A worker that could exceed this number creates persistent
     * grants, which need a {@link GrantDirectory#sweep} if the worker dies.
     */
    private static final int EPHEMERALS_MAX = 2_000;

    /** The ephemeral grants that a client's workers have not reserved. */
    private record Budget(Semaphore free) {}

    private final GrantDirectory directory;
    private final ZnodePath worker;
    private final SerialExecutor executor;
    private final Runnable onChange;
    private final Consumer<Throwable> onFailure;

    // Creating and deleting run independently, so that a worker can release partitions while the tree is full.
    private final Disposable.Swap creation = Disposables.swap();
    private final Disposable.Swap deletion = Disposables.swap();
    private final Disposable.Composite resources = Disposables.composite(creation, deletion);

    /** The numbers of the grants that exist, but that no fence names yet. */
    private final ArrayDeque<Long> unused = new ArrayDeque<>();

    /** The number of each partition's grant. */
    private final Map<Integer, Long> taken = new HashMap<>();

    /** The released partitions whose grants still exist. */
    private final BitSet revoking = new BitSet();

    /** The partitions that have the {@link #sharedNumber}. */
    private final BitSet sharers = new BitSet();

    private long sharedNumber;

    /** Whether a quota has too little room for separate grants. */
    private boolean sharing;

    /** Whether the shared grant must be replaced. */
    private boolean retiring;

    private volatile CreateMode mode = CreateMode.PERSISTENT;
    private long lastNumber;
    private boolean creating;
    private boolean deleting;

    Grants(
            GrantDirectory directory,
            ZnodePath worker,
            int partitions,
            SerialExecutor executor,
            Runnable onChange,
            Consumer<Throwable> onFailure) {
        this.directory = directory;
        this.worker = worker;
        this.executor = executor;
        this.onChange = onChange;
        this.onFailure = onFailure;
        Semaphore free = ClientInternals.attachment(
                        directory.client(), Budget.class, () -> new Budget(new Semaphore(EPHEMERALS_MAX)))
                .free();
        if (free.tryAcquire(partitions)) {
            mode = CreateMode.EPHEMERAL;
            resources.add(() -> free.release(partitions));
        }
    }

    boolean arePersistent() {
        return !mode.isEphemeral();
    }

    /** Returns a new grant for the partition; null if none is ready, or if its previous grant still exists. */
    @Nullable ZnodePath take(int partition) {
        boolean joins = !sharers.isEmpty();
        if (taken.containsKey(partition) || (joins ? retiring : unused.isEmpty())) {
            return null;
        }
        long number = joins ? sharedNumber : unused.remove();
        if (sharing) {
            sharedNumber = number;
            sharers.set(partition);
        }
        taken.put(partition, number);
        return pathOf(number);
    }

    /** Whether the work on all partitions with the shared grant must stop. */
    boolean isRetiring() {
        return retiring;
    }

    /** Returns those of the assigned partitions whose work can go on. The others share a grant that must be replaced. */
    BitSet keepable(BitSet assigned) {
        retiring |= sharers.stream().anyMatch(partition -> !assigned.get(partition));
        BitSet kept = (BitSet) assigned.clone();
        if (retiring) {
            kept.andNot(sharers);
        }
        return kept;
    }

    /** Marks the partition's grant, if it has one, for deletion by {@link #update}. */
    void revoke(int partition) {
        revoking.set(partition, taken.containsKey(partition));
        retiring |= sharers.get(partition);
    }

    /** The partitions that must not be reported as released yet. The caller must not modify the set. */
    BitSet revoking() {
        return revoking;
    }

    /** Starts deleting the revoked grants, and creating or deleting unused ones to suit the {@code waiting} partitions. */
    void update(int waiting) {
        int wanted = !sharing ? waiting : sharers.isEmpty() ? Math.min(waiting, 1) : 0;
        if (!deleting && (!revoking.isEmpty() && !deletable().isEmpty() || unused.size() > wanted)) {
            delete(wanted);
        }
        if (!creating && unused.size() < wanted) {
            create(Math.min(wanted - unused.size(), directory.batchSize()));
        }
    }

    private void create(int count) {
        List<Long> numbers = LongStream.rangeClosed(lastNumber + 1, lastNumber + count)
                .boxed()
                .toList();
        lastNumber += count;
        creating = true;
        Mono<Void> write = Mono.defer(() -> directory.create(worker, pathsOf(numbers), mode))
                .doOnError(RefusedException.class, refused -> {
                    if (refused.code() == ErrorCode.TOO_MANY_EPHEMERALS) {
                        mode = CreateMode.PERSISTENT;
                    }
                });
        AtomicBoolean rejected = new AtomicBoolean();
        Mono<Void> bounded = sharing
                ? write.retryWhen(QuotaWait.of("granting partitions to " + worker))
                : write.doOnError(QuotaWait::isExceeded, full -> rejected.set(true))
                        .onErrorComplete(QuotaWait::isExceeded);
        creation.update(run(bounded, () -> {
            creating = false;
            if (rejected.get()) {
                startSharing();
            } else {
                unused.addAll(numbers);
            }
        }));
    }

    /** Shares a grant that is in use if there is one, because the quota may have no room at all. */
    void startSharing() {
        LOG.warn(
                "a quota has no room for a znode per partition in {}, so moving a partition restarts the work on others;"
                        + " raise the quota and restart the worker to avoid that",
                directory.path());
        sharing = true;
        taken.entrySet().stream()
                .filter(grant -> !revoking.get(grant.getKey()))
                .min(Map.Entry.comparingByKey())
                .ifPresent(grant -> {
                    sharers.set(grant.getKey());
                    sharedNumber = grant.getValue();
                });
    }

    /** The released partitions whose grants can be deleted next. The shared grant must wait for all of its partitions. */
    private List<Integer> deletable() {
        BitSet busy = (BitSet) sharers.clone();
        busy.andNot(revoking);
        if (!sharers.isEmpty() && busy.isEmpty()) {
            return sharers.stream().boxed().toList();
        }
        BitSet separate = (BitSet) revoking.clone();
        separate.andNot(sharers);
        return separate.stream().limit(directory.batchSize()).boxed().toList();
    }

    private void delete(int wanted) {
        int batchSize = directory.batchSize();
        List<Integer> partitions = deletable();
        Set<Long> numbers = new LinkedHashSet<>();
        partitions.forEach(partition -> numbers.add(Objects.requireNonNull(taken.get(partition))));
        while (unused.size() > wanted && numbers.size() < batchSize) {
            numbers.add(unused.remove());
        }
        deleting = true;
        deletion.update(run(directory.delete(pathsOf(numbers)), () -> {
            deleting = false;
            partitions.forEach(revoking::clear);
            partitions.forEach(taken::remove);
            if (partitions.stream().anyMatch(sharers::get)) {
                sharers.clear();

                retiring = false;
            }
        }));
    }

    private Disposable run(Mono<Void> write, Runnable onDone) {
        return write.retryWhen(Retries.of("updating the grants of " + worker))
                .subscribe(
                        null,
                        failure -> executor.execute(() -> onFailure.accept(failure)),
                        () -> executor.execute(() -> {
                            onDone.run();
                            onChange.run();
                        }));
    }

    /**
     * Runs {@code onLost} if grants in use have disappeared, because their directory was deleted or the ensemble was
     * restored from a backup. Both remove the newest grant, so only that one is read.
     */
    void monitor(Runnable onLost) {
        FluxkeeperClient client = directory.client();
        resources.add(RetryPolicy.observe(
                        client, ObserveSpec.znode(directory.path().value()))
                .filter(event -> event instanceof TreeEvent.Exact || event instanceof TreeEvent.Changed)
                .switchMap(event -> Mono.<Long>create(sink -> executor.execute(
                                () -> sink.success(inUse().max(Long::compare).orElse(null))))
                        .filterWhen(newest ->
                                client.at(pathOf(newest).value()).exists().map(exists -> !exists))
                        .retryWhen(Retries.of("checking the grants of " + worker)))
                .subscribe(
                        missing -> executor.execute(() -> {
                            if (inUse().anyMatch(missing::equals)) {
                                onLost.run();
                            }
                        }),
                        failure -> executor.execute(() -> onFailure.accept(failure))));
    }

    private Stream<Long> inUse() {
        return taken.entrySet().stream()
                .filter(grant -> !revoking.get(grant.getKey()))
                .map(Map.Entry::getValue);
    }

    private List<ZnodePath> pathsOf(Collection<Long> numbers) {
        return numbers.stream().map(this::pathOf).toList();
    }

    private ZnodePath pathOf(long number) {
        return directory.grant(worker, number);
    }

    void stop() {
        resources.dispose();
    }
}
