package io.fluxkeeper.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a terminated process loses its ephemeral znodes long before its session would expire. */
@Timeout(180)
class CloseOnExitTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String HELD = "/held";

    @Test
    void whatItHeldIsFreeAtOnce(@TempDir Path directory) throws Exception {
        FluxkeeperServer server =
                FluxkeeperServer.builder().dataDirectory(directory).start().block(SOON);
        server.ready().block(SOON);
        String address = server.clientAddress().toString();
        FluxkeeperClient client =
                FluxkeeperClient.builder().addresses(address).connect().block(SOON);
        Process holder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        ExitingProcess.class.getName(),
                        address,
                        HELD)
                .inheritIO()
                .start();
        try {
            await().atMost(SOON).until(() -> exists(client));
            holder.destroy(); // SIGTERM
            assertThat(holder.waitFor(60, TimeUnit.SECONDS)).isTrue();

            assertThat(exists(client)).isFalse();
        } finally {
            holder.destroyForcibly();
            client.close().block(SOON);
            server.stop().block(SOON);
        }
    }

    private static boolean exists(FluxkeeperClient client) {
        return client.exists(HELD).blockOptional(SOON).isPresent();
    }
}
