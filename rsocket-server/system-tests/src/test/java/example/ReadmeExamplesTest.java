package example;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Revert;
import io.fluxkeeper.client.TypedZnode;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Runs the examples of README.md. */
class ReadmeExamplesTest {

    @RegisterExtension
    static final FluxkeeperExtension fluxkeeper = FluxkeeperExtension.peers(1);

    @Test
    void theWatchSeesTheLockedWriteAndItsUndo() {
        String peers = fluxkeeper.ensemble().addresses().get(0).toString();
        Instant beforeTheMistake = writeGoodLimit();

        FluxkeeperClient client = FluxkeeperClient.builder().addresses(peers).start();

        // Watch: the current value, and then every change in order, across reconnects.
        TypedZnode<Integer> limit = client.at("/config/limit").as(Integer.class);
        Flux<Integer> limits = limit.values().map(stored -> stored.orElse(10));

        // Lock: if the lock is lost, the work is cancelled, and the fence rejects its writes.
        Mono<Void> update = DistributedLock.of("/locks/config")
                .withLock(client, fence -> fence.run(multi -> multi.put("/config/limit", 0)))
                .then();

        // Undo: put the subtree back as it was, including any deleted znodes.
        Mono<Zxid> undo = client.asOf(beforeTheMistake).previewRevert("/config").flatMap(Revert::apply);

        try {
            StepVerifier.create(limits)
                    .expectNext(100)
                    .then(() -> update.block(SOON))
                    .expectNext(0)
                    .then(() -> undo.block(SOON))
                    .expectNext(100)
                    .then(() -> client.at("/config").deleteSubtree().then(undo).block(SOON))
                    .expectNext(10, 100)
                    .thenCancel()
                    .verify(SOON);
        } finally {
            client.close().block(SOON);
        }
    }

    /** Returns the time of the write, once the leader's clock has moved past it. */
    private static Instant writeGoodLimit() {
        FluxkeeperClient writer = fluxkeeper.client(Duration.ofSeconds(30));
        long written = writer.at("/config/limit").put("100").block(SOON).mtime();
        await().until(() -> writer.at("/clock").put("").block(SOON).mtime() > written);
        return Instant.ofEpochMilli(written);
    }
}
