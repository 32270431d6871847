package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import example.BarrierExamples;
import example.PartitionExamples;
import example.QueueExamples;
import example.SettingExamples;
import example.TaskExamples;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Runs the examples of reactive-client/docs/recipes.md from the section on partitions onward. */
class DistributedExamplesTest {
    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    @Test
    void partitionExamplesWork() {
        List<String> parts = PartitionExamples.crawl(fluxkeeper.client(), "host-7", part -> Flux.just("part " + part))
                .take(64)
                .collectList()
                .block(SOON);
        assertThat(parts).doesNotHaveDuplicates().hasSize(64).contains("part 0", "part 63");
    }

    @Test
    void taskExamplesWork() {
        assertThat(TaskExamples.letters(fluxkeeper.client(), List.of("one", "three", "seventeen"))
                        .block(SOON))
                .isEqualTo(17);
    }

    @Test
    void sharedValueExamplesWork() {
        FluxkeeperClient client = fluxkeeper.client();
        SettingExamples.Limits limits = SettingExamples.doubleRequests(client).block(SOON);
        assertThat(limits).isEqualTo(new SettingExamples.Limits(200, 10));
        assertThat(SettingExamples.limits(client).blockFirst(SOON)).isEqualTo(limits);
        assertThat(SettingExamples.nextInvoice(client).block(SOON)).isEqualTo(1);
        assertThat(SettingExamples.nextInvoice(client).block(SOON)).isEqualTo(2);
    }

    @Test
    void barrierAndQueueExamplesWork() {
        FluxkeeperClient client = fluxkeeper.client();
        Mono<Void> start = BarrierExamples.start(client, Mono.empty());
        Mono.when(start, start, start).block(SOON);
        SharedQueue.of("/queues/outbox", String.class).put(client, "hello").block(SOON);
        assertThat(QueueExamples.sendAll(client, mail -> Mono.just(mail + " sent"))
                        .blockFirst(SOON))
                .isEqualTo("hello sent");
    }
}
