package io.fluxkeeper.server.streams;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.WatchSpec;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.subscriber.TestSubscriber;

/**
 * Tests that a client with tens of thousands of watches misses no change, even when it is connected to a leader that
 * dies.
 */
@Tag("slow")
class ManyWatchesIT {
    private static final int WATCHES = Integer.getInteger("many.watches", 20_000);
    private static final int CHANGES = Integer.getInteger("many.changes", 1_000);

    private EmbeddedEnsemble ensemble;
    private FluxkeeperClient watching;
    private FluxkeeperClient writing;

    private final Map<String, Queue<Zxid>> told = new ConcurrentHashMap<>();
    private final AtomicInteger events = new AtomicInteger();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void start() {
        ensemble = EmbeddedEnsemble.start(3).block();
        ensemble.ready().block(SOON);
        writing = connect(ensemble.addresses());
        watching = connect(ensemble.addresses());
    }

    @AfterEach
    void stop() {
        watching.close().block(SOON);
        writing.close().block(SOON);
        ensemble.close().block(SOON);
    }

    private static FluxkeeperClient connect(List<HostPort> addresses) {
        return FluxkeeperClient.builder()
                .singleSession()
                .addresses(addresses.stream().map(HostPort::toString).toArray(String[]::new))
                .sessionTimeout(Duration.ofSeconds(30))
                .connect()
                .block(SOON);
    }

    @Test
    void tensOfThousandsOfWatchesOfOneClientMissNothingWhenTheLeaderDies() {
        writing.raw().create("/many", null).block(SOON);
        for (int i = 0; i < WATCHES; i++) {
            watch("/many/" + i);
        }
        watching.raw().sync().block(SOON);
        Map<String, Queue<Zxid>> happened = new ConcurrentHashMap<>();
        change(happened, 0, CHANGES / 2);
        ensemble.kill(ensemble.leader().orElseThrow()).block(SOON);
        change(happened, CHANGES / 2, CHANGES);
        await().until(() -> events.get() >= CHANGES || !failures.isEmpty());
        assertThat(failures).isEmpty();
        assertThat(asLists(told)).isEqualTo(asLists(happened));
    }

    /** Uses more watches than the client opens at once, and more than get dedicated RSocket streams. */
    @Test
    void watchesWithFullBuffersSurviveReconnectsAndDoNotDelayOthers() {
        writing.raw().create("/busy", null).block(SOON);
        List<TestSubscriber<TreeEvent>> paused = Stream.generate(
                        () -> TestSubscriber.builder().initialRequest(0).<TreeEvent>build())
                .limit(1_100)
                .toList();
        paused.forEach(subscriber -> watching.watch(WatchSpec.znode("/busy")).subscribe(subscriber));
        watch("/busy");
        watching.raw().sync().block(SOON);
        for (int change = 1; change <= 5; change++) {
            if (change > 3) { // the buffers, which hold two events, are full by now
                ensemble.restart(watching.admin().status().block(SOON).peer()).block(SOON);
                ensemble.ready().block(SOON);
            }
            watching.raw().set("/busy", null).block(SOON);
            int expected = change;
            await().until(() -> events.get() == expected);
        }

        paused.forEach(subscriber -> subscriber.request(5));
        await().until(() -> paused.stream()
                .allMatch(
                        each -> each.isTerminated() || each.getReceivedOnNext().size() == 5));
        for (TestSubscriber<TreeEvent> subscriber : paused) {
            assertThat(subscriber.getTerminalSignal()).isNull();
            assertThat(subscriber.getReceivedOnNext())
                    .extracting(TreeEvent::zxid)
                    .containsExactlyElementsOf(told.get("/busy"));
        }
    }

    private static Map<String, List<Zxid>> asLists(Map<String, Queue<Zxid>> queues) {
        Map<String, List<Zxid>> lists = new TreeMap<>();
        queues.forEach((path, zxids) -> lists.put(path, new ArrayList<>(zxids)));
        return lists;
    }

    private void watch(String path) {
        watching.watch(WatchSpec.znode(path))
                .subscribe(
                        event -> {
                            told.computeIfAbsent(
                                            ((TreeEvent.Changed) event).path().value(),
                                            p -> new ConcurrentLinkedQueue<>())
                                    .add(event.zxid());
                            events.incrementAndGet();
                        },
                        failures::add);
    }

    /** Spreads the changes across the watched znodes. */
    private void change(Map<String, Queue<Zxid>> happened, int from, int to) {
        Flux.range(from, to - from)
                .flatMap(
                        i -> {
                            String path = "/many/" + (long) i * WATCHES / CHANGES;
                            return writing.raw()
                                    .create(path, null)
                                    .doOnNext(created -> happened.computeIfAbsent(
                                                    path, p -> new ConcurrentLinkedQueue<>())
                                            .add(created.zxid()));
                        },
                        32)
                .blockLast(SOON);
    }
}
