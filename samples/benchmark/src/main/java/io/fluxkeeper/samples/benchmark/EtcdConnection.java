package io.fluxkeeper.samples.benchmark;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A connection to etcd's gRPC API. The field numbers are those of etcd's {@code rpc.proto}, {@code kv.proto} and
 * {@code v3lock.proto}.
 */
final class EtcdConnection implements LoadConnection {
    private static final String KV = "/etcdserverpb.KV/";
    private static final String LOCK = "/v3lockpb.Lock/";

    private static final int KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int RANGE_END = 2;
    private static final int RANGE_SERIALIZABLE = 7;
    private static final int LEASE_TTL = 1;
    private static final int LEASE_ID = 2;
    private static final int WATCH_CREATE_REQUEST = 1;
    private static final int WATCH_CREATED = 3;
    private static final int WATCH_CANCELED = 4;
    private static final int WATCH_EVENTS = 11;
    private static final int EVENT_KEY_VALUE = 2;
    private static final int MOD_REVISION = 3;

    /** The TTL of the etcd lease. It is longer than any run, so the lease never needs to be renewed. */
    private static final Duration LEASE_TIME = Duration.ofDays(1);

    private static final AtomicLong LEASES = new AtomicLong();

    private final GrpcChannel channel;
    private final long lease = LEASES.incrementAndGet();

    EtcdConnection(String address) {
        channel = new GrpcChannel(address);
        ProtobufMessage grant =
                new ProtobufMessage().add(LEASE_TTL, LEASE_TIME.toSeconds()).add(LEASE_ID, lease);
        channel.call("/etcdserverpb.Lease/LeaseGrant", grant).block(SETUP_TIME);
    }

    @Override
    public Mono<?> get(String path) {
        return channel.call(KV + "Range", key(path).add(RANGE_SERIALIZABLE, 1));
    }

    @Override
    public Mono<?> set(String path, byte[] value) {
        return channel.call(KV + "Put", key(path).add(PUT_VALUE, value));
    }

    @Override
    public Mono<?> create(String path, byte[] value) {
        return set(path, value);
    }

    @Override
    public Mono<?> delete(String path) {
        return channel.call(KV + "DeleteRange", key(path));
    }

    @Override
    public Mono<?> transaction(List<Write> writes) {
        throw new UnsupportedOperationException("the benchmark has no multis for etcd");
    }

    @Override
    public Mono<Long> countChildren(String path) {
        throw new UnsupportedOperationException("the benchmark has no listings for etcd");
    }

    @Override
    public Flux<Long> changes(String path, boolean subtree, Runnable onStart) {
        ProtobufMessage range = subtree ? key(path + "/").add(RANGE_END, path + "0") : key(path);
        ProtobufMessage request = new ProtobufMessage().add(WATCH_CREATE_REQUEST, range.toBytes());
        return Flux.create(changes -> changes.onDispose(
                channel.stream("/etcdserverpb.Watch/Watch", request, response -> read(response, onStart, changes::next))
                        .subscribe(null, changes::error, changes::complete)));
    }

    /** Reads one {@code WatchResponse}, which may hold several events. */
    static void read(ByteBuffer response, Runnable onStart, LongConsumer onRevision) {
        if (new ProtobufReader(response.duplicate()).find(WATCH_CANCELED)) {
            throw new IllegalStateException("etcd has cancelled a watch");
        }
        if (new ProtobufReader(response.duplicate()).find(WATCH_CREATED)) {
            onStart.run();
        }
        for (ProtobufReader events = new ProtobufReader(response); events.find(WATCH_EVENTS); ) {
            ProtobufReader keyValue = events.message().require(EVENT_KEY_VALUE).message();
            onRevision.accept(keyValue.require(MOD_REVISION).number());
        }
    }

    @Override
    public Mono<?> lockAndUnlock(String path) {
        // etcd stores the lock under the key PATH/LEASE_ID, with the lease id in hexadecimal.
        return channel.call(LOCK + "Lock", key(path).add(LEASE_ID, lease))
                .then(channel.call(LOCK + "Unlock", key(path + "/" + Long.toHexString(lease))));
    }

    @Override
    public OperationSource locks(Supplier<String> paths) {
        return () -> lockAndUnlock(paths.get());
    }

    @Override
    public OpenQueue queue(String path, Consumer<String> work, Consumer<Throwable> onFailure) {
        throw new UnsupportedOperationException("etcd has no queue");
    }

    @Override
    public Mono<?> clear(String root) {
        // '0' follows '/' in ASCII, so this range includes every key below the root.
        return channel.call(KV + "DeleteRange", key(root).add(RANGE_END, root + "0"));
    }

    @Override
    public void close() {
        channel.close();
    }

    private static ProtobufMessage key(String path) {
        return new ProtobufMessage().add(KEY, path);
    }
}
