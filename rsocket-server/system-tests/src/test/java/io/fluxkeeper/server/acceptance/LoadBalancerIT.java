package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.core.process.ChildProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands and probes that reach only one peer. */
@Tag("slow")
class LoadBalancerIT extends Installation {
    @Test
    void commandsWorkThroughHaproxyWithOneFollowersToken() throws Exception {
        List<LaunchedPeer> peers = startThree(peer -> peer.set("access.super", "sasl:admin"));
        int index = fluxkeeper("-c", peers.get(0).address(), "status").output().contains("LEADING") ? 1 : 0;
        LaunchedPeer follower = peers.get(index);
        String balancer = "127.0.0.1:" + port();
        Path configuration = Files.writeString(
                directory.resolve("haproxy.cfg"), """
    listen peers
      bind %s
      option httpchk /readyz
      option log-health-checks
      server one %s check port %d fall 100
    """.formatted(balancer, follower.address(), follower.adminPort));
        ChildProcess haproxy =
                start(directory.resolve("haproxy.log"), "haproxy", "-db", "-n", 100, "-f", configuration);
        SoftAssertions all = new SoftAssertions();
        all.assertThat(haproxy.awaitLine(line -> line.contains("Health check"))).contains("succeeded");
        String connect = "--connect=" + balancer;
        String token = "--token-file=" + follower.data.resolve("operator.token");
        FluxkeeperClient holder = FluxkeeperClient.builder()
                .singleSession()
                .addresses(peers.get(2).address())
                .connect()
                .block(SOON);
        try {
            DistributedLock.of("/l").acquire(holder).block(SOON);
            all.assertThat(fluxkeeper(connect, token, "holders", "/l").output())
                    .contains(peers.get(2).address());
            all.assertThat(fluxkeeper(connect, token, "clients", "--all").output())
                    .contains(peers.get(2).address() + "  127.0.0.1:");
        } finally {
            holder.close().block(SOON);
        }
        all.assertThat(fluxkeeper(connect, token, "ensemble").output())
                .contains("leads")
                .doesNotContain("not reached");
        all.assertThat(fluxkeeper(connect, "status", "--all").output()).contains("LEADING");
        all.assertThat(fluxkeeper(connect, "peers", "--all").output()).contains("LEADING");
        all.assertThat(fluxkeeper(connect, "clients", "--all").output())
                .contains("NO_AUTH")
                .doesNotContain("  fluxkeeper  ");
        all.assertThat(fluxkeeper(connect, "handover").output()).contains("NO_AUTH");
        all.assertThat(fluxkeeper(connect, token, "handover", "--to", index + 1).output())
                .containsPattern("peer \\d leads\n");
        all.assertAll();
    }

    @Test
    void aSolePeerListsItsOwnPort() throws Exception {
        LaunchedPeer peer = peer().start();
        assertThat(peer.api().call("ensemble.members", "{}")).contains("127.0.0.1:0:" + peer.clientPort);
    }

    @Test
    void aTrailingSlashIsAccepted() throws Exception {
        LaunchedPeer peer = peer().start();
        assertThat(peer.admin("/console/").headers().firstValue("Location")).contains("../console");
        assertThat(peer.admin("/livez/").statusCode()).isEqualTo(200);
    }
}
