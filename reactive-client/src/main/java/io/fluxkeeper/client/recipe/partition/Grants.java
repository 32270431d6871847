package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.SerialExecutor;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * The grant znodes of one {@link Registration}. Each {@link Holding} has a grant, which its fence checks and whose name
 * is never reused. The worker deletes the grant before it reports the partition as released, so the fence is invalid
 * before the next owner starts, whichever release that owner and the assigner run. Accessed serially, through
 * {@link SerialExecutor}.
 */
final class Grants {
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
        Semaphore free = directory
                .client()
                .attachment(Budget.class, () -> new Budget(new Semaphore(EPHEMERALS_MAX)))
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
        if (unused.isEmpty() || taken.containsKey(partition)) {
            return null;
        }
        long number = unused.remove();
        taken.put(partition, number);
        return pathOf(number);
    }

    /** Marks the partition's grant, if it has one, for deletion by {@link #update}. */
    void revoke(int partition) {
        revoking.set(partition, taken.containsKey(partition));
    }

    /** The partitions that must not be reported as released yet. The caller must not modify the set. */
    BitSet revoking() {
        return revoking;
    }

    /** Starts deleting the revoked grants, and creating or deleting unused ones until {@code wanted} are ready. */
    void update(int wanted) {
        if (!deleting && (!revoking.isEmpty() || unused.size() > wanted)) {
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
        creation.update(run(write, () -> {
            creating = false;
            unused.addAll(numbers);
        }));
    }

    private void delete(int wanted) {
        int batchSize = directory.batchSize();
        List<Integer> partitions = revoking.stream().limit(batchSize).boxed().toList();
        List<Long> numbers = new ArrayList<>();
        partitions.forEach(partition -> numbers.add(Objects.requireNonNull(taken.get(partition))));
        while (unused.size() > wanted && numbers.size() < batchSize) {
            numbers.add(unused.remove());
        }
        deleting = true;
        deletion.update(run(directory.delete(pathsOf(numbers)), () -> {
            deleting = false;
            partitions.forEach(revoking::clear);
            partitions.forEach(taken::remove);
        }));
    }

    private Disposable run(Mono<Void> write, Runnable onDone) {
        return write.retryWhen(RetryPolicy.of("updating the grants of " + worker))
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
                        .retryWhen(RetryPolicy.of("checking the grants of " + worker)))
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

    private List<ZnodePath> pathsOf(List<Long> numbers) {
        return numbers.stream().map(this::pathOf).toList();
    }

    private ZnodePath pathOf(long number) {
        return directory.grant(worker, number);
    }

    void stop() {
        resources.dispose();
    }
}
