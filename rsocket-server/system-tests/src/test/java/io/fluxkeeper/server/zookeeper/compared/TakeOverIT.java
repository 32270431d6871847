package io.fluxkeeper.server.zookeeper.compared;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.migration.ZooKeeperFence;
import io.fluxkeeper.server.tls.Certificates;
import io.fluxkeeper.server.zookeeper.compared.TakeOverSite.Port;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes over from real ZooKeeper servers. {@link TakingOver} has the longer runs. */
class TakeOverIT {
    private static final int SESSION_MILLIS = 100_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void threeServersKeepTheirSessionsAndWrites() throws Exception {
        try (TakeOverSite site = new TakeOverSite(directory, 1, 2, 200)) {
            site.zooKeeperOptions.addAll(List.of("-Dzookeeper.snapCount=200", "-Dzookeeper.preAllocSize=64"));
            Path secret = Files.writeString(directory.resolve("secret"), Certificates.newSecret());
            site.peerFlags.addAll(List.of("--secret", secret));
            site.startZooKeepers();
            try (ZooKeeper negative = site.connect(SESSION_MILLIS, 200);
                    TakeOverWriter pinned = new TakeOverWriter(negative);
                    TakeOverWriter roaming = new TakeOverWriter(site.connect(SESSION_MILLIS))) {
                assertThat(negative.getSessionId()).isNegative();
                site.startPeers();
                assertThat(status(site, "--secret", secret))
                        .contains(
                                TakeOverSite.READY,
                                "lag ",
                                "digest matches",
                                "expected pause",
                                "shortest session timeout 100.0 s");

                site.killZooKeeper(200); // the others go on, so its files fall behind
                site.awaitLog(200, "stop ZooKeeper servers [1, 2]");
                roaming.awaitProgress();
                assertThat(site.fence(200)).doesNotExist();

                site.stopZooKeepers();
                site.awaitLogs(TakeOverSite.COMPLETE);
                roaming.assertNothingLost();
                pinned.assertNothingLost();
                assertThat(status(site)).contains("requires TLS").doesNotContain("LEADING");
                assertThat(status(site, "--secret", secret)).contains("LEADING");

                site.emptyPeer(200);
                // As if the peer had died while it received the snapshot.
                new ZooKeeperFence(site.file(200, "logs")).write(ZooKeeperFence.Stage.FENCED);
                assertFenced(site, 200);
                site.startPeer(200);
                TakeOverSite.awaitConnected(negative);
                assertThat(negative.getEphemerals()).hasSize(1);
            }
        }
    }

    private static String status(TakeOverSite site, Object... credentials) {
        return Launcher.java("-XX:TieredStopAtLevel=1")
                .main("io.fluxkeeper.client.cli.Main", "status", "--connect", site.addresses(Port.NATIVE))
                .arguments(credentials)
                .run()
                .output();
    }

    static void assertFenced(TakeOverSite site, int id) {
        ChildProcess zooKeeper = site.startZooKeeper(id);
        assertThat(zooKeeper.awaitExit()).isNotZero();
        assertThat(zooKeeper.output()).contains(site.fence(id) + " has invalid magic number");
    }
}
