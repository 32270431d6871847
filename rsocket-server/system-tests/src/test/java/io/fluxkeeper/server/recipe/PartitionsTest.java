package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.partition.Partitions;
import io.fluxkeeper.client.recipe.partition.Worker;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

@Tag("slow")
class PartitionsTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    private static List<Integer> sizes(FluxkeeperClient client, Partitions partitions) {
        return partitions.shares(client).blockFirst(SOON).stream()
                .map(share -> share.partitions().size())
                .sorted()
                .toList();
    }

    private static void awaitSizes(FluxkeeperClient client, Partitions partitions, Integer... sizes) {
        await().untilAsserted(() -> assertThat(sizes(client, partitions)).containsExactly(sizes));
    }

    @Test
    void assignsByWeightAndHandsOverWithoutOverlap() {
        OwnershipTracker owners = new OwnershipTracker(100);
        Partitions partitions = Partitions.of("/weights/p", 100);
        FluxkeeperClient client = fluxkeeper.client();
        Disposable one = owners.work(partitions, client, Worker.named("one"));
        awaitSizes(client, partitions, 100);
        Disposable two =
                owners.work(partitions, fluxkeeper.client(), Worker.named("two").weight(3));
        awaitSizes(client, partitions, 25, 75);
        await().until(() -> owners.owned() == 100);
        assertThat(owners.gains()).isEqualTo(175);

        two.dispose();
        awaitSizes(client, partitions, 100);
        await().until(() -> owners.owned() == 100);
        one.dispose();
        awaitSizes(client, partitions);
        owners.assertNeverTwo();
    }

    @Test
    void drainingWorkerFinishesItsWorkAndCompletes() {
        Partitions partitions = Partitions.of("/drain", 10);
        FluxkeeperClient client = fluxkeeper.client();
        Sinks.Empty<Void> stop = Sinks.empty();
        Sinks.Empty<Void> finished = Sinks.empty();
        Worker leaving = Worker.named("leaving").drainWhen(stop.asMono()).grace(Duration.ofSeconds(50));
        Mono<List<Integer>> done = partitions
                .work(
                        client,
                        leaving,
                        holding -> holding.leaving().then(finished.asMono()).thenReturn(holding.partition()))
                .collectList()
                .cache();
        done.subscribe();
        awaitSizes(client, partitions, 10);
        FluxkeeperClient other = fluxkeeper.client();
        OwnershipTracker owners = new OwnershipTracker(10);
        stop.tryEmitEmpty();
        Disposable staying = owners.work(partitions, other, Worker.named("staying"));
        awaitSizes(client, partitions, 0, 10);
        assertThat(owners.owned()).isZero();

        finished.tryEmitEmpty();
        assertThat(done.block(SOON)).hasSize(10);
        awaitSizes(client, partitions, 10);
        await().until(() -> owners.owned() == 10);
        staying.dispose();
    }

    @Test
    void workersResumeAfterSessionExpiryWithoutOverlappingOwnership() {
        OwnershipTracker owners = new OwnershipTracker(50);
        Partitions partitions = Partitions.of("/expired", 50);
        FluxkeeperClient client = fluxkeeper.client(Duration.ofSeconds(1));
        FluxkeeperClient lost = fluxkeeper.client(Duration.ofSeconds(1));
        Disposable one = owners.work(partitions, lost, Worker.named("one"));
        awaitSizes(client, partitions, 50);
        Disposable two = owners.work(partitions, client, Worker.named("two"));
        await().until(() -> owners.owned() == 50);
        awaitSizes(client, partitions, 25, 25);

        for (FluxkeeperClient expired : List.of(lost, client, lost)) { // one of these is always the assigner
            fluxkeeper.expireSession(expired);
            awaitSizes(client, partitions, 25, 25);
        }
        await().until(() -> owners.owned() == 50);
        owners.assertNeverTwo();
        one.dispose();
        two.dispose();
    }

    @Test
    void failureStopsTheWorkerAndReleasesAllPartitions() {
        Partitions partitions = Partitions.of("/failure", 4);
        FluxkeeperClient client = fluxkeeper.client();
        assertThatThrownBy(() -> partitions
                        .work(client, Worker.named("one"), holding -> Flux.error(new IllegalStateException("bad luck")))
                        .blockLast(SOON))
                .hasMessage("bad luck");
        awaitSizes(client, partitions);
    }

    @Test
    void misuseFailsWithAClearMessage() {
        FluxkeeperClient client = fluxkeeper.client();
        assertThatThrownBy(() -> Partitions.of("/a", 0)).hasMessage("the partition count must be 1..100000, not 0");
        assertThatThrownBy(() -> Worker.named("a").weight(0)).hasMessage("worker weight must be 1..1000, not 0");
        assertThatThrownBy(() -> Worker.named("a".repeat(1_001)))
                .hasMessage("a worker name must have at most 1000 characters, not 1001");
        Disposable ten =
                Partitions.of("/count", 10).join(client, Worker.named("a")).subscribe();
        Partitions same = Partitions.of("/count", 10);
        await().until(() -> client.raw().exists("/count/workers").block(SOON) != null);
        awaitSizes(client, same, 10);
        assertThatThrownBy(() -> Partitions.of("/count", 11)
                        .join(client, Worker.named("b"))
                        .blockLast(SOON))
                .hasMessage("/count has 10 partitions, not 11; all workers must use the same partition count");
        ten.dispose();
        FluxkeeperClient sessionless = FluxkeeperClient.builder()
                .addresses(fluxkeeper.ensemble().addresses().get(0).toString())
                .withoutSession()
                .connect()
                .block(SOON);
        assertThatThrownBy(() -> same.join(sessionless, Worker.named("c")).blockLast(SOON))
                .hasMessage("a partition worker needs a session, but this client was built withoutSession()");
        sessionless.close().block(SOON);
    }
}
