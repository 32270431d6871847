package io.fluxkeeper.samples.benchmark;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.NoNodeException;
import org.apache.zookeeper.KeeperException.NotEmptyException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import reactor.core.CoreSubscriber;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * A connection of the official ZooKeeper client. Curator opens it and provides the recipes; other requests bypass
 * Curator.
 */
final class ZooKeeperConnection implements ZoneConnection {
    private static final int ANY_VERSION = -1;

    /** Passes the result of a read to the waiting subscriber, which is the callback's context object. */
    private static final AsyncCallback.DataCallback GOT =
            (code, path, context, data, stat) -> answered(code, path, context);

    private static final AsyncCallback.StatCallback SET = (code, path, context, stat) -> answered(code, path, context);
    private static final AsyncCallback.StringCallback CREATED =
            (code, path, context, name) -> answered(code, path, context);
    private static final AsyncCallback.VoidCallback DONE = (code, path, context) -> answered(code, path, context);

    private final String address;
    private final CuratorFramework curator;
    private final ZooKeeper client;

    private final Disposable.Composite lockThreads = Disposables.composite();
    private final Scheduler lockThread = newLockThread();

    ZooKeeperConnection(String address) {
        this.address = address;
        curator = CuratorFrameworkFactory.builder()
                .connectString(address)
                .ensembleTracker(false)
                .sessionTimeoutMs((int) SESSION_TIMEOUT.toMillis())
                .retryPolicy(new RetryNTimes(0, 0))
                .build();
        curator.start();
        client = Objects.requireNonNull(Mono.fromCallable(this::awaitSession).block());
    }

    /** Each concurrent lock operation needs a thread, because Curator's lock blocks its caller. */
    private Scheduler newLockThread() {
        Scheduler thread = Schedulers.newBoundedElastic(1, SETUP_IN_FLIGHT, "lock");
        lockThreads.add(thread);
        return thread;
    }

    private ZooKeeper awaitSession() throws Exception {
        if (!curator.blockUntilConnected((int) SETUP_TIME.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException("could not open a ZooKeeper session within " + SETUP_TIME.toSeconds() + " s");
        }
        return curator.getZookeeperClient().getZooKeeper();
    }

    @Override
    public Mono<?> get(String path) {
        return new Request(context -> client.getData(path, false, GOT, context));
    }

    @Override
    public Mono<?> set(String path, byte[] value) {
        return new Request(context -> client.setData(path, value, ANY_VERSION, SET, context));
    }

    @Override
    public Mono<?> create(String path, byte[] value) {
        return new Request(context ->
                client.create(path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, CREATED, context));
    }

    @Override
    public Mono<?> delete(String path) {
        return new Request(context -> client.delete(path, ANY_VERSION, DONE, context));
    }

    Mono<?> multi(List<Op> operations) {
        return new Request(context ->
                client.multi(operations, (code, path, same, results) -> answered(code, path, same), context));
    }

    @Override
    public Mono<?> transaction(List<Write> writes) {
        return multi(writes.stream().map(ZooKeeperConnection::operation).toList());
    }

    private static Op operation(Write write) {
        return switch (write.kind()) {
            case CREATE -> Op.create(write.path(), write.value(), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            case SET -> Op.setData(write.path(), write.value(), ANY_VERSION);
            case DELETE -> Op.delete(write.path(), ANY_VERSION);
        };
    }

    @Override
    public Mono<Long> countChildren(String path) {
        return Mono.create(count -> client.getChildren(
                path,
                false,
                (code, same, context, names) -> {
                    if (code == 0) {
                        count.success((long) names.size());
                    } else {
                        count.error(KeeperException.create(KeeperException.Code.get(code), path));
                    }
                },
                count));
    }

    @Override
    public Flux<Long> changes(String path, boolean subtree, Runnable onStart) {
        AddWatchMode mode = subtree ? AddWatchMode.PERSISTENT_RECURSIVE : AddWatchMode.PERSISTENT;
        return Flux.create(changes -> new Request(
                        context -> client.addWatch(path, event -> emit(event, changes), mode, DONE, context))
                .subscribe(null, changes::error, onStart));
    }

    /** A persistent watch misses the changes that are made while its client is disconnected. */
    private static void emit(WatchedEvent event, FluxSink<Long> changes) {
        if (event.getType() != EventType.None) {
            changes.next(event.getZxid());
        } else if (!changes.isCancelled()) {
            changes.error(new IOException("a watcher's connection changed its state to " + event.getState()));
        }
    }

    @Override
    public Mono<?> lockAndUnlock(String path) {
        return lockAndUnlock(path, lockThread);
    }

    private Mono<?> lockAndUnlock(String path, Scheduler thread) {
        return Mono.fromCallable(() -> {
                    InterProcessMutex lock = new InterProcessMutex(curator, path);
                    lock.acquire();
                    lock.release();
                    return path;
                })
                .subscribeOn(thread);
    }

    @Override
    public OperationSource locks(Supplier<String> paths) {
        Scheduler thread = newLockThread();
        return () -> lockAndUnlock(paths.get(), thread);
    }

    @Override
    public OpenQueue queue(String path, Consumer<String> work, Consumer<Throwable> onFailure) {
        return CuratorQueue.open(curator, path, work, onFailure);
    }

    @Override
    public boolean isAtLeader() {
        return ServerModes.isLeader(address);
    }

    /** On a ZooKeeper server, this is not quite linearizable: its leader answers a sync without asking a quorum. */
    @Override
    public Mono<?> linearizableGet(String path) {
        return new Request(context -> client.sync(path, DONE, context)).then(get(path));
    }

    @Override
    public void watch(String path, Runnable onChange) {
        new Request(context -> client.addWatch(path, event -> onChange.run(), AddWatchMode.PERSISTENT, DONE, context))
                .block(SETUP_TIME);
    }

    @Override
    public Mono<?> clear(String root) {
        return new SubtreeDeleter(
                        this,
                        path -> Mono.fromCallable(() -> client.getChildren(path, false)),
                        NoNodeException.class,
                        NotEmptyException.class)
                .delete(root);
    }

    @Override
    public void close() {
        curator.close();
        lockThreads.dispose();
    }

    private static void answered(int code, String path, Object context) {
        CoreSubscriber<?> subscriber = (CoreSubscriber<?>) context;
        if (code == 0) {
            subscriber.onComplete();
        } else {
            subscriber.onError(KeeperException.create(KeeperException.Code.get(code), path));
        }
    }

    /**
     * Adapts an asynchronous ZooKeeper call to a {@code Mono}. It uses no Reactor operators, so that only ZooKeeper's
     * client is measured.
     */
    private static final class Request extends Mono<Object> {
        private final Consumer<CoreSubscriber<?>> send;

        Request(Consumer<CoreSubscriber<?>> send) {
            this.send = send;
        }

        @Override
        public void subscribe(CoreSubscriber<? super Object> actual) {
            actual.onSubscribe(Operators.emptySubscription());
            send.accept(actual);
        }
    }
}
