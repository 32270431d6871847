package io.fluxkeeper.server.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Configures a peer with environment variables. */
@Tag("slow")
class EnvironmentIT extends Installation {
    @Test
    void variablesOverrideTheFileAndOtherVariablesChangeNothing() throws Exception {
        int port = port();
        LaunchedPeer peer = peer().set("zookeeper.clientPort", "off")
                .variable("FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_PORT", port)
                .variable("FLUXKEEPER_CFG_ACCESS_REQUIRD", "user")
                .variable("FLUXKEEPER_ID", 7)
                .variable("FLUXKEEPER_PORT", "tcp://127.0.0.1:1")
                .variable("FLUXKEEPER_SERVICE_HOST", "127.0.0.1")
                .start();

        assertThat(exchange("ruok", port)).isEqualTo("imok");
        assertThat(peer.standardOutput()).contains(" peer 1: ");
        assertThat(peer.log()).contains("did you mean FLUXKEEPER_CFG_ACCESS_REQUIRED?");
    }

    @Test
    void checkNeedsNoFileAndFlagsOverrideVariables() throws Exception {
        Object[] check = {
            "env",
            "FLUXKEEPER_CFG_ID=4",
            "FLUXKEEPER_CFG_DATA=" + directory,
            "FLUXKEEPER_CFG_ADMN=off",
            home.resolve("bin/fluxkeeper"),
            "server",
            "check"
        };

        assertThat(run(check).output()).contains("peer 4 of [4]", "warning: FLUXKEEPER_CFG_ADMN");
        assertThat(run(Stream.concat(Stream.of(check), Stream.of("--id", "5")).toArray())
                        .output())
                .contains("peer 5 of [5]");
    }
}
