package io.fluxkeeper.server.streams;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.EventType;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Creates, sets and deletes its own znodes, several at a time, and records the acknowledged writes. Every write
 * succeeds, because no other client touches these znodes and the writes are applied in order.
 */
final class TreeWriter {
    private static final int IN_FLIGHT = 16;
    private static final int ZNODES = 40;

    /**
     * A change, as reported by the write's reply.
     *
     * @param data null for a deletion
     */
    record Write(Zxid zxid, EventType type, String path, String data) {}

    private final FluxkeeperClient client;
    private final String top;
    private final SplittableRandom random;
    private final TreeSet<String> there = new TreeSet<>();
    private final List<Write> confirmed = new ArrayList<>();
    private int next;

    TreeWriter(String top, int number, String... addresses) {
        this.top = top + "/w" + number;
        this.random = new SplittableRandom(number);
        this.client = FluxkeeperClient.builder()
                .singleSession()
                .addresses(addresses)
                .requestTimeout(Duration.ofMinutes(2))
                .connect()
                .block(SOON);
    }

    /** Makes the given number of writes, pipelined and in order. Completes with the last reply. */
    Mono<Void> write(int count) {
        return Flux.range(0, count)
                .flatMapSequential(i -> nextWrite(), IN_FLIGHT)
                .then();
    }

    /** Returns the acknowledged writes. The list is complete once {@link #write} completes. */
    List<Write> confirmed() {
        synchronized (confirmed) {
            return List.copyOf(confirmed);
        }
    }

    int confirmedCount() {
        synchronized (confirmed) {
            return confirmed.size();
        }
    }

    void close() {
        client.close().block(SOON);
    }

    /** The write is chosen on subscription, which is also when it gets its cxid. */
    private Mono<Void> nextWrite() {
        if (next == 0) {
            return create(top, "" + next++);
        }
        String path = top + "/" + random.nextInt(ZNODES);
        String data = top + ":" + next++;
        if (there.add(path)) {
            return create(path, data);
        } else if (random.nextInt(4) > 0) {
            return client.raw()
                    .set(path, bytes(data))
                    .doOnNext(set -> confirm(set.zxid(), EventType.DATA_CHANGED, path, data))
                    .then();
        }
        there.remove(path);
        return client.raw()
                .delete(path)
                .doOnNext(deleted -> confirm(deleted.zxid(), EventType.DELETED, path, null))
                .then();
    }

    private Mono<Void> create(String path, String data) {
        return client.raw()
                .create(path, bytes(data))
                .doOnNext(created -> confirm(created.zxid(), EventType.CREATED, path, data))
                .then();
    }

    private void confirm(Zxid zxid, EventType type, String path, String data) {
        synchronized (confirmed) {
            confirmed.add(new Write(zxid, type, path, data));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
