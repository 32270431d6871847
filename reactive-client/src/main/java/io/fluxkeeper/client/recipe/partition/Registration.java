package io.fluxkeeper.client.recipe.partition;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.NodeExistsException;
import io.fluxkeeper.client.ObserveSpec;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.call.Retries;
import io.fluxkeeper.client.recipe.support.QuotaWait;
import io.fluxkeeper.client.recipe.support.RetryPolicy;
import io.fluxkeeper.client.recipe.support.SerialExecutor;
import io.fluxkeeper.client.recipe.support.WorkerAssignment;
import io.fluxkeeper.client.support.RandomSource;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import io.fluxkeeper.core.znode.CreateMode;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/**
 * A worker's znode in one session. The leader writes assignments to it, and the worker removes the partitions it has
 * released. Accessed serially, through {@link SerialExecutor}.
 */
final class Registration {
    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    private static final Duration RETRY = Duration.ofMillis(50);
    private static final BitSet NONE = new BitSet();

    private final FluxkeeperClient session;
    private final Mono<Void> createDirectory;
    private final int partitions;
    private final Worker worker;
    private final SerialExecutor executor;
    private final Runnable onChange;
    private final Consumer<Throwable> onFailure;

    /**
     * The path of the worker's znode. The path is never reused, so a write that checks for this znode succeeds only
     * while this registration is alive.
     */
    private final ZnodePath path;

    private final GrantDirectory grantDirectory;
    private final Grants grants;
    private final Disposable.Composite following = Disposables.composite();

    /** The content of the worker's znode; null before the first read and after the znode is gone. */
    private @Nullable WorkerAssignment entry;

    /** The znode version that {@link #entry} corresponds to; -1 if unknown. */
    private int version = -1;

    /**
     * Whether the worker's znode has appeared in the current resync (the events from {@code Reset} to {@code Exact}).
     * If the znode has not appeared by the end of the resync, it was deleted.
     */
    private boolean shown;

    /** The zxid at which {@link #entry} was written. */
    private Zxid since = Zxid.ZERO;

    /** Partitions with running work or a valid fence, which must not be reported as released. */
    private BitSet inUse = NONE;

    private int weight;
    private boolean writing;

    /** Whether the znode or its grants were deleted or corrupted while the session is still alive. */
    private boolean gone;

    Registration(
            FluxkeeperClient session,
            ZnodePath directory,
            Mono<Void> createDirectory,
            int partitions,
            Worker worker,
            SerialExecutor executor,
            Runnable onChange,
            Consumer<Throwable> onFailure) {
        this.session = session;
        this.createDirectory = createDirectory;
        this.partitions = partitions;
        this.worker = worker;
        this.weight = worker.weight();
        this.executor = executor;
        this.onChange = onChange;
        this.onFailure = onFailure;
        this.path = directory.child(
                "worker-" + Long.toHexString(RandomSource.current().nextLong()));
        this.grantDirectory = new GrantDirectory(session, directory);
        this.grants = new Grants(grantDirectory, path, partitions, executor, onChange, onFailure);
    }

    /** Creates the znode and observes it. */
    void start() {
        grants.monitor(() -> {
            gone = true;
            onChange.run();
        });
        byte[] data = new WorkerAssignment(worker.name(), weight, NONE, NONE).data();
        following.add(grantDirectory
                .isQuotaTight(partitions)
                .filter(tight -> tight)
                .doOnNext(tight -> executor.execute(grants::startSharing))
                .then(session.raw().create(path.value(), data, CreateMode.EPHEMERAL))
                .then()
                .onErrorComplete(NodeExistsException.class) // created by an attempt whose response was lost
                .onErrorResume(NoNodeException.class, deleted -> createDirectory.then(Mono.error(deleted)))
                .retryWhen(QuotaWait.of("registering the worker " + path))
                .retryWhen(Retries.of("registering the worker " + path))
                .thenMany(RetryPolicy.observe(
                        session, ObserveSpec.znode(path.value()).includingData()))
                .subscribe(
                        event -> executor.execute(() -> onEvent(event)),
                        failure -> executor.execute(() -> onFailure.accept(failure))));
    }

    private void onEvent(TreeEvent event) {
        boolean deleted = event instanceof TreeEvent.Changed changed && changed.type() == EventType.DELETED
                || event instanceof TreeEvent.Exact && !shown;
        if (event instanceof TreeEvent.Reset) {
            shown = false;
            version = -1; // the version may go backwards after a restore from backup
        } else if (deleted) {
            gone = true;
            entry = null;
        } else if (event instanceof TreeEvent.OfZnode znode) {
            Stat stat = znode.stat();
            byte[] data = znode.data();
            shown = true;
            if (stat == null || stat.version() <= version) {
                return;
            }
            read(data == null ? new byte[0] : data, stat);
        }
        onChange.run();
    }

    private void read(byte[] data, Stat stat) {
        try {
            set(WorkerAssignment.of(data, partitions), stat);
        } catch (IOException | RuntimeException changedByOthers) {
            gone = true;
            entry = null;
        }
    }

    private void set(WorkerAssignment now, Stat stat) {
        entry = now;
        version = stat.version();
        since = stat.mzxid();
    }

    /** The partitions assigned to the worker. */
    BitSet assigned() {
        return entry == null ? NONE : entry.has();
    }

    Zxid since() {
        return since;
    }

    FluxkeeperClient session() {
        return session;
    }

    ZnodePath path() {
        return path;
    }

    Grants grants() {
        return grants;
    }

    boolean isGone() {
        return gone;
    }

    /** Whether the worker has no partitions and will not be assigned any. */
    boolean isDrained() {
        return entry != null && entry.weight() == 0 && entry.isEmpty();
    }

    /**
     * Updates the worker's znode to report the worker's weight and which partitions it has released.
     *
     * @param inUse the partitions with work still running
     * @param weight 0 to drain the worker
     */
    void publish(BitSet inUse, int weight) {
        BitSet waiting = (BitSet) assigned().clone();
        waiting.andNot(inUse);
        grants.update(waiting.cardinality());
        this.inUse = (BitSet) inUse.clone();
        this.inUse.or(grants.revoking());
        this.weight = weight;
        write();
    }

    private void write() {
        WorkerAssignment now = entry;
        if (writing || now == null || !shown) {
            return;
        }
        BitSet leaving = (BitSet) now.leaving().clone();
        leaving.and(inUse);
        WorkerAssignment wanted = new WorkerAssignment(worker.name(), weight, now.has(), leaving);
        if (wanted.equals(now)) {
            return;
        }
        writing = true;
        following.add(session.raw()
                .set(path.value(), wanted.data(), version, false)
                .retryWhen(QuotaWait.of("updating the worker " + path))
                .subscribe(done -> executor.execute(() -> written(wanted, done.stat())), this::writeFailed));
    }

    /** Retries a write that timed out or conflicted with the leader's write. */
    private void writeFailed(Throwable failure) {
        if (!Retries.isTransient(failure)) {
            executor.execute(() -> onFailure.accept(failure));
            return;
        }
        following.add(Mono.delay(RETRY)
                .subscribe(later -> executor.execute(() -> {
                    writing = false;
                    write();
                })));
    }

    private void written(WorkerAssignment wanted, Stat stat) {
        writing = false;
        if (stat.version() > version) {
            set(wanted, stat);
        }
        onChange.run();
    }

    /** Stops observing the znode. */
    void stop() {
        following.dispose();
        grants.stop();
    }

    /**
     * Deletes the worker's znode after this client's earlier writes, and then its grants. Call {@link #stop} first. If
     * the delete fails, the ephemeral znode disappears when the session ends.
     */
    Mono<Void> remove() {
        return session.raw()
                .delete(path.value())
                .then()
                .onErrorComplete(NoNodeException.class)
                .retryWhen(Retries.of("removing the worker " + path))
                .then(grantDirectory.sweep())
                .doOnError(
                        RefusedException.class,
                        refused ->
                                LOG.warn("the znodes of worker {} cannot be removed: {}", path, refused.getMessage()))
                .onErrorComplete();
    }
}
