package io.fluxkeeper.client.connection;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.protocol.ClientRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CredentialTest {
    private final ClientLoop loop = ClientLoop.next(null);

    private CompletableFuture<ClientRequest.Authenticate> read(Credential credential) {
        CompletableFuture<ClientRequest.Authenticate> sent = new CompletableFuture<>();
        loop.execute(() ->
                credential.read(loop, Duration.ofMillis(30), List.of(), sent::complete, sent::completeExceptionally));
        return sent.orTimeout(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void aSourceThatHangsTakesOneThreadAndItsPreviousValueIsSent() {
        Semaphore answers = new Semaphore(1);
        Credential credential = new Credential("user", () -> {
            answers.acquireUninterruptibly();
            return "app:token";
        });
        try {
            for (int connection = 0; connection < 4; connection++) {
                assertThat(read(credential).join().proof()).asString().isEqualTo("app:token");
            }
            assertThat(answers.getQueueLength()).isLessThan(2);
        } finally {
            answers.release(4);
        }
    }

    @Test
    void aSourceThatFailsLeavesItsPreviousValue() {
        Credential credential = new Credential("user", List.of("app:token").iterator()::next);
        read(credential).join();

        assertThat(read(credential).join().proof()).asString().isEqualTo("app:token");
    }

    @Test
    void aSourceThatHasNeverAnsweredFailsTheAttempt() {
        Credential credential = new Credential("user", () -> {
            throw new IllegalStateException("the vault is sealed");
        });

        assertThatThrownBy(read(credential)::join).hasMessageContaining("the vault is sealed");
    }
}
