package io.fluxkeeper.client;

import static io.fluxkeeper.client.ClientFixture.call;
import static io.fluxkeeper.client.ClientFixture.get;
import static io.fluxkeeper.client.ClientFixture.refused;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.recipe.config.Counter;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.client.recipe.queue.SharedQueue;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ErrorCode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/** An ensemble that has not enabled an operation rejects it. The call then fails without a retry, since the test's clock stands still. */
class UnimplementedIT {
    /** @param requests a rejected stream is followed by its write, which decides whether the cxid is consumed */
    @ParameterizedTest
    @CsvSource({"lock, 2", "try-lock, 2", "consumer, 2", "producer, 1", "counter, 1", "put, 1"})
    void theCallFailsWithThePeersMessage(String use, int requests) {
        try (ClientFixture scene = new ClientFixture(1)) {
            CompletableFuture<?> result = call(use(use, scene.connect()));
            for (int request = 0; request < requests; request++) {
                scene.server.expect(ClientRequest.class).refuse(refused(ErrorCode.UNIMPLEMENTED, 1));
            }

            assertThatThrownBy(() -> get(result))
                    .isInstanceOf(BadRequestException.class)
                    .hasMessage("UNIMPLEMENTED: says the script");
            scene.server.expectNothing();
        }
    }

    private static Mono<?> use(String name, FluxkeeperClient client) {
        SharedQueue<String> queue = SharedQueue.of("/a", String.class);
        return switch (name) {
            case "lock" -> DistributedLock.of("/a").acquire(client);
            case "try-lock" ->
                DistributedLock.of(LockSpec.exclusive("/a").waitAtMost(Duration.ZERO))
                        .acquire(client);
            case "consumer" -> queue.consume(client, 1, Mono::just).then();
            case "producer" -> queue.put(client, "x");
            case "counter" -> Counter.of("/a").add(client, 1);
            default -> client.at("/a").put("x");
        };
    }
}
