package io.fluxkeeper.server.recipe;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.server.EmbeddedEnsemble;
import io.fluxkeeper.server.config.ConfigKey;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A lock is handed on although later waiters hold all of the peer's memory for streams. */
@Tag("slow")
class LockWaitersBudgetTest {
    private static final int WAITERS = 200;

    @Test
    void everyWaiterGetsItsTurn() {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                        1, peer -> peer.set(ConfigKey.WATCH_BYTES_MAX, Integer.toString(128 << 10)))
                .block(SOON);
        try {
            ensemble.ready().block(SOON);
            Mono<FluxkeeperClient> connect = FluxkeeperClient.builder()
                    .addresses(ensemble.addresses().get(0).toString())
                    .retryDelay(Duration.ofMillis(20), Duration.ofMillis(50))
                    .connect();

            assertThat(Mono.usingWhen(connect, LockWaitersBudgetTest::contend, FluxkeeperClient::close)
                            .block(SOON))
                    .hasSize(WAITERS)
                    .isSorted();
        } finally {
            ensemble.close().block(SOON);
        }
    }

    /** Emits the holders' tokens. */
    private static Mono<List<Long>> contend(FluxkeeperClient client) {
        return Flux.range(0, WAITERS)
                .flatMap(
                        n -> DistributedLock.of("/lock")
                                .using(
                                        client,
                                        fence ->
                                                Mono.delay(Duration.ofMillis(5)).thenReturn(fence.number())),
                        WAITERS)
                .collectList();
    }
}
