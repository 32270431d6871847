package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.znode.CreateMode;
import java.time.Duration;

/** Holds an ephemeral znode until it is stopped. */
final class ExitingProcess {

    private ExitingProcess() {}

    /** @param args address and path */
    public static void main(String[] args) throws InterruptedException {
        FluxkeeperClient client = FluxkeeperClient.builder()
                .addresses(args[0])
                .sessionTimeout(Duration.ofMinutes(10))
                .closeOnExit()
                .connect()
                .block(SOON);
        client.raw().create(args[1], null, CreateMode.EPHEMERAL).block(SOON);
        Thread.sleep(SOON.toMillis());
    }
}
