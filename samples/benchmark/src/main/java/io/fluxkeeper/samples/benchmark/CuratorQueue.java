package io.fluxkeeper.samples.benchmark;

import io.fluxkeeper.samples.benchmark.LoadConnection.OpenQueue;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.utils.CloseableUtils;
import reactor.core.publisher.Mono;

/**
 * Adapts Curator's {@link DistributedQueue}. With a lock path, it removes an element only after the work, which gives
 * at-least-once delivery. By default it puts without blocking, and consumes on one thread.
 */
record CuratorQueue(Consumer<String> work, Consumer<Throwable> onFailure)
        implements QueueConsumer<String>, QueueSerializer<String> {

    static OpenQueue open(CuratorFramework curator, String path, Consumer<String> work, Consumer<Throwable> onFailure) {
        CuratorQueue adapter = new CuratorQueue(work, onFailure);
        DistributedQueue<String> queue = QueueBuilder.builder(curator, adapter, adapter, path + "/elements")
                .lockPath(path + "/locks")
                .buildQueue();
        curator.getConnectionStateListenable().addListener(adapter);
        try {
            queue.start();
        } catch (Exception failed) {
            throw new IllegalStateException("cannot start Curator's queue at " + path + ": " + failed, failed);
        }
        return new OpenQueue(element -> put(queue, element), () -> CloseableUtils.closeQuietly(queue));
    }

    private static Mono<?> put(DistributedQueue<String> queue, String element) {
        return Mono.fromCallable(() -> {
            queue.put(element);
            return element;
        });
    }

    @Override
    public void consumeMessage(String element) {
        work.accept(element);
    }

    @Override
    public void stateChanged(CuratorFramework curator, ConnectionState state) {
        if (!state.isConnected()) {
            onFailure.accept(new IllegalStateException("a consumer's connection is " + state));
        }
    }

    @Override
    public byte[] serialize(String element) {
        return element.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String deserialize(byte[] data) {
        return new String(data, StandardCharsets.UTF_8);
    }
}
