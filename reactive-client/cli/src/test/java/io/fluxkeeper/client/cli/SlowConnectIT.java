package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.client.NotReachableException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A slow connect shortens only the wait for a command's first response. */
class SlowConnectIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Mono<String> LATER = Mono.delay(Duration.ofMillis(100)).thenReturn("later");

    private final StubPeer peer = new StubPeer();

    /** Advances by the whole timeout whenever it is read. */
    private final AtomicLong clock = new AtomicLong();

    private final BlockingClient client = new BlockingClient(
            new String[] {peer.address()},
            TIMEOUT,
            Map.of(),
            plain -> {},
            CliResult.console(),
            () -> clock.addAndGet(TIMEOUT.toNanos()));

    @BeforeEach
    void connect() throws InterruptedException {
        client.forReads();
    }

    @AfterEach
    void stop() {
        client.close();
        peer.close();
    }

    @Test
    void firstRequestGetsOnlyTheRestOfTheTimeout() {
        assertThatThrownBy(() -> client.await(Mono.never())).isInstanceOf(NotReachableException.class);
    }

    @Test
    void requestAfterAResultGetsTheFullTimeout() throws InterruptedException {
        client.await(Mono.just("first"));

        assertThat(client.await(LATER)).isEqualTo("later");
    }

    @Test
    void requestAfterAnErrorGetsTheFullTimeout() throws InterruptedException {
        assertThatThrownBy(() -> client.await(Mono.error(new IllegalArgumentException("first"))))
                .hasMessage("first");

        assertThat(client.await(LATER)).isEqualTo("later");
    }
}
