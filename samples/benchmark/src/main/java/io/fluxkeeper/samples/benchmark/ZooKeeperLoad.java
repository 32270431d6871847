package io.fluxkeeper.samples.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/** The equivalent of {@link ZnodeLoad} for the official ZooKeeper client. */
final class ZooKeeperLoad implements ZnodeSource {
    private static final int SESSION_MILLIS = 30_000;
    private static final int PATIENCE_SECONDS = 120;

    /** The number of requests in flight while creating the znodes. */
    private static final int FILLING = 256;

    private static final int ANY_VERSION = -1;

    /** The context object of each callback is the subscriber that waits for the response. */
    private static final AsyncCallback.DataCallback GOT =
            (code, path, waits, data, stat) -> answered(code, path, waits);

    private static final AsyncCallback.StatCallback SET = (code, path, waits, stat) -> answered(code, path, waits);
    private static final AsyncCallback.StringCallback CREATED =
            (code, path, waits, name) -> answered(code, path, waits);
    private static final AsyncCallback.VoidCallback DELETED = (code, path, waits) -> answered(code, path, waits);

    private final Options options;
    private final Keys keys;
    private final byte[] value;
    private final List<ZooKeeper> clients = new ArrayList<>();

    ZooKeeperLoad(Options options) {
        this.options = options;
        this.keys = new Keys(options);
        this.value = new byte[options.valueBytes];
    }

    @Override
    public void connect(List<String> addresses) throws Exception {
        for (int i = 0; i < options.connections; i++) {
            CountDownLatch connected = new CountDownLatch(1);
            clients.add(new ZooKeeper(addresses.get(i % addresses.size()), SESSION_MILLIS, event -> {
                if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                    connected.countDown();
                }
            }));
            if (!connected.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("could not open a ZooKeeper session within " + PATIENCE_SECONDS + " s");
            }
        }
    }

    @Override
    public void fill() throws Exception {
        ZooKeeper client = clients.get(0);
        client.create(Keys.ROOT, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        Semaphore room = new Semaphore(FILLING);
        List<String> refused = new ArrayList<>();
        for (String path : keys.all()) {
            room.acquire();
            client.create(
                    path,
                    value,
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT,
                    (code, created, waits, name) -> {
                        if (code != 0) {
                            refused.add(created + ": " + KeeperException.Code.get(code));
                        }
                        room.release();
                    },
                    null);
        }
        room.acquire(FILLING);
        if (!refused.isEmpty()) {
            throw new IllegalStateException("could not create znode " + refused.get(0));
        }
    }

    @Override
    public Load load() {
        Load load = new Load();
        SplittableRandom random = new SplittableRandom(Keys.SEED);
        for (int i = 0; i < clients.size(); i++) {
            List<OperationSource> operations = new ArrayList<>();
            for (int j = 0; j < options.slotsOf(i); j++) {
                operations.add(operations(clients.get(i), Keys.ROOT + "/slot-" + i + "-" + j, random.split()));
            }
            load.connection(operations);
        }
        return load;
    }

    private OperationSource operations(ZooKeeper client, String own, SplittableRandom random) {
        return switch (options.workload) {
            case GET -> () -> get(client, keys.any(random));
            case SET -> () -> set(client, keys.any(random));
            case MIXED -> () -> Keys.isRead(random) ? get(client, keys.any(random)) : set(client, keys.any(random));
            case CREATE -> new CreateAndDelete(client, own);
            case ECHO -> throw new IllegalArgumentException("the echo workload does not use znodes");
        };
    }

    private static Mono<?> get(ZooKeeper client, String path) {
        return new Request(waits -> client.getData(path, false, GOT, waits));
    }

    private Mono<?> set(ZooKeeper client, String path) {
        return new Request(waits -> client.setData(path, value, ANY_VERSION, SET, waits));
    }

    private static void answered(int code, String path, Object waits) {
        CoreSubscriber<?> subscriber = (CoreSubscriber<?>) waits;
        if (code == 0) {
            subscriber.onComplete();
        } else {
            subscriber.onError(KeeperException.create(KeeperException.Code.get(code), path));
        }
    }

    private final class CreateAndDelete implements OperationSource {
        private final ZooKeeper client;
        private final String path;
        private boolean exists;

        CreateAndDelete(ZooKeeper client, String path) {
            this.client = client;
            this.path = path;
        }

        @Override
        public Mono<?> next() {
            exists = !exists;
            return exists
                    ? new Request(waits -> client.create(
                            path, value, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, CREATED, waits))
                    : new Request(waits -> client.delete(path, ANY_VERSION, DELETED, waits));
        }
    }

    /** Calls the subscriber directly, without Reactor operators, so that only ZooKeeper's client is measured. */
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
