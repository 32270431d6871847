package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a terminated process loses its ephemeral znodes long before its session would expire. */
class CloseOnExitTest {
    private static final String HELD = "/held";

    @Test
    void ephemeralsAreReleasedImmediatelyOnJvmExit(@TempDir Path directory) throws Exception {
        FluxkeeperServer server =
                FluxkeeperServer.builder().dataDirectory(directory).start().block(SOON);
        server.ready().block(SOON);
        String address = server.clientAddress().toString();
        FluxkeeperClient client =
                FluxkeeperClient.builder().addresses(address).connect().block(SOON);
        try (ChildProcess holder = Launcher.java("-XX:TieredStopAtLevel=1")
                .main(ExitingProcess.class, address, HELD)
                .start()) {
            await().untilAsserted(
                            () -> assertThat(exists(client)).as(holder.output()).isTrue());
            holder.terminate();
            holder.awaitExit(SOON);

            assertThat(exists(client)).isFalse();
        } finally {
            client.close().block(SOON);
            server.stop().block(SOON);
        }
    }

    private static boolean exists(FluxkeeperClient client) {
        return client.raw().exists(HELD).blockOptional(SOON).isPresent();
    }
}
