package io.fluxkeeper.samples.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.samples.benchmark.LoadProcess.Client;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

class WatchLoadTest {
    private static final Duration AMPLE = Duration.ofMinutes(1);
    private static final Duration BRIEF = Duration.ofMillis(1);

    private static void deliver(Deliveries deliveries, Long... revisions) {
        Flux.just(revisions)
                .concatWith(Flux.never())
                .subscribe(new Watcher(Long.MAX_VALUE, deliveries::received, deliveries::fail));
    }

    @Test
    void aChangeCountsOnlyWhenTheLastWatcherHasIt() {
        Deliveries deliveries = new Deliveries(2, 2, AMPLE);
        CompletableFuture<Void> first = deliveries.expect().toFuture();
        CompletableFuture<Void> second = deliveries.expect().toFuture();

        deliver(deliveries, 7L, 9L);
        assertThat(first).isNotDone();
        deliveries.received(1);
        assertThat(first).isCompleted();

        CompletableFuture<Void> third = deliveries.expect().toFuture();
        assertThat(second).isNotDone();
        deliveries.received(2);
        assertThat(second).isCompleted();
        assertThat(third).isNotDone();
    }

    @Test
    void aLostEventFailsItsChange() {
        Deliveries deliveries = new Deliveries(3, 1, BRIEF);
        var change = deliveries.expect();

        deliver(deliveries, 7L);
        deliver(deliveries, 7L);

        assertThatThrownBy(change::block)
                .hasMessageStartingWith("an event was lost: 1 of 3 watchers have not received change 1");
    }

    @Test
    void aRepeatedEventDoesNotMakeUpForALostOne() {
        Deliveries deliveries = new Deliveries(1, 2, AMPLE);
        CompletableFuture<Void> first = deliveries.expect().toFuture();
        CompletableFuture<Void> second = deliveries.expect().toFuture();

        deliver(deliveries, 7L, 7L);

        assertThat(first).isCompleted();
        assertThat(second).isCompletedExceptionally();
        assertThatThrownBy(deliveries.expect()::block)
                .hasMessage("an event was repeated or reordered: revision 7 followed 7");
    }

    @Test
    void anEventWithoutAChangeFailsTheFinalCheck() {
        Deliveries deliveries = new Deliveries(1, 1, AMPLE);
        CompletableFuture<Void> only = deliveries.expect().toFuture();

        deliver(deliveries, 7L, 8L);

        assertThat(only).isCompleted();
        assertThatThrownBy(deliveries::check).hasMessageContaining("more events than there were changes");
    }

    @Test
    void stalledWatcherRequestsOneEventAndLaterTheRest() {
        List<Long> sent = new ArrayList<>();
        StalledWatcher stalled = new StalledWatcher(failure -> {});
        Flux.just(7L, 8L, 9L).concatWith(Flux.never()).doOnNext(sent::add).subscribe(stalled.watcher());
        assertThat(sent).containsExactly(7L);

        stalled.catchUp(3, AMPLE).block();

        assertThat(sent).hasSize(3);
        assertThatThrownBy(stalled.catchUp(4, BRIEF)::block).hasMessageContaining("has not received all 4 changes");
    }

    @Test
    void etcdResponseYieldsTheRevisionOfEachEvent() {
        ProtobufMessage response =
                new ProtobufMessage().add(1, new ProtobufMessage().add(3, 999).toBytes());
        for (long revision : List.of(5L, 300L)) {
            byte[] keyValue = new ProtobufMessage()
                    .add(1, "key")
                    .add(2, 2)
                    .add(3, revision)
                    .add(5, new byte[200])
                    .toBytes();
            response.add(11, new ProtobufMessage().add(2, keyValue).toBytes());
        }
        AtomicInteger starts = new AtomicInteger();
        List<Long> revisions = new ArrayList<>();

        for (ProtobufMessage message : List.of(new ProtobufMessage().add(3, 1), response)) {
            EtcdConnection.read(ByteBuffer.wrap(message.toBytes()), starts::incrementAndGet, revisions::add);
        }

        assertThat(starts).hasValue(1);
        assertThat(revisions).containsExactly(5L, 300L);
        ByteBuffer cancelled = ByteBuffer.wrap(new ProtobufMessage().add(4, 1).toBytes());
        assertThatThrownBy(() -> EtcdConnection.read(cancelled, () -> {}, revisions::add))
                .hasMessage("etcd has cancelled a watch");
    }

    @Test
    void watchPlanCountsEventsExceptUnderSubtreeWatchers() {
        assertThat(Plan.stages(Options.parse("--plan", "watch.plan")))
                .map(stage -> ComparisonTable.label(stage) + ": " + stage.operationsPerRequest())
                .containsExactly(
                        "subtree, 100, 30 / 240: 1",
                        "watch, 100, 1000 / 20: 1000",
                        "stalled, 100, 1000 / 20: 1000",
                        "watch, 100, 1000 / 1: 1000");
    }

    @Test
    void onlyNativeClientsTakePartWithAStalledWatcher() {
        List<ServiceSpec> services = Stream.of(Client.ZOOKEEPER, Client.FLUXKEEPER, Client.ETCD, Client.FLUXKEEPER)
                .map(client -> new ServiceSpec(client.name(), new EtcdLauncher(), client, ""))
                .toList();

        assertThat(Comparison.takingPart(Options.parse("--workload", "stalled"), services))
                .containsExactly(1, 3);
        assertThat(Comparison.takingPart(Options.parse("--workload", "watch"), services))
                .hasSize(4);
    }
}
