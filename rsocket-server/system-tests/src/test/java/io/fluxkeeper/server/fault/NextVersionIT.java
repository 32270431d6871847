package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.core.SemanticsVersion;
import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.released.ReleasedData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Performs a rolling upgrade under load to a simulated next version, on data written by the first release. That version
 * adds a setting and a znode row field. No data may be lost, and a later downgrade must fail with a clear message.
 */
@Tag("slow")
class NextVersionIT {
    private static final int NEXT = SemanticsVersion.known() + 1;

    @Test
    void upgradeToTheNextVersionUnderLoadLosesNoWrites(@TempDir Path directory) throws IOException {
        ReleasedData.all()
                .filter(data -> data.consensus().toString().equals(ProcessEnsemble.CONSENSUS))
                .findFirst()
                .orElseThrow()
                .unpack(directory);
        NextVersion next = new NextVersion(directory.resolve("next"), NEXT);
        try (ProcessEnsemble ensemble = ProcessEnsemble.prepared(directory).started(peer -> {})) {
            ensemble.awaitServing();
            FluxkeeperClient client = client(ensemble);
            client.raw().create("/load", null).block(SOON);
            Map<String, String> before = znodes(client);
            assertThat(before).hasSizeGreaterThan(10);
            Writer writer = new Writer(1, ensemble.addresses());
            writer.start();

            for (ServerProcess peer : ensemble.peers) {
                peer.terminate();
                peer.runs(next.program());
                peer.start();
                ensemble.awaitServing(peer);
                awaitProgress(writer);
            }
            client.admin()
                    .changeSettings(Map.of(SemanticsVersion.SETTING, (long) NEXT))
                    .block(SOON);
            client.admin().changeSettings(Map.of(NextVersion.SETTING, 7L)).block(SOON);
            client.raw()
                    .create("/noted", (NextVersion.NOTE + " new").getBytes(UTF_8))
                    .block(SOON);
            awaitProgress(writer);
            writer.stop();
            Awaitility.await().until(writer::isIdle);
            assertThat(writer.errors).isEmpty();
            writer.client.close().block(SOON);
            client.close().block(SOON);

            ensemble.peers.forEach(ServerProcess::kill);
            ensemble.peers.forEach(ServerProcess::start);
            ensemble.awaitServing();

            FluxkeeperClient again = client(ensemble);
            assertThat(znodes(again)).containsAllEntriesOf(before).containsKey("/noted");
            assertThat(new String(again.raw().get(writer.path).block(SOON).data(), UTF_8))
                    .isEqualTo(Long.toString(writer.acknowledged()));
            assertThat(again.admin().settings().block(SOON).settings())
                    .contains(new ServerReply.SettingValue(NextVersion.SETTING, 7, 0L, 9L));
            again.close().block(SOON);
            assertThatThisVersionRefuses(ensemble.peer(1));
        }
    }

    private static void assertThatThisVersionRefuses(ServerProcess peer) {
        peer.terminate();
        peer.runs(ServerProcess.PROGRAM);
        peer.start();

        assertThat(peer.exitCode()).isEqualTo(1);
        assertThat(peer.outputSinceStart().lines())
                .containsExactly("fluxkeeper: The journal in " + peer.data() + " has format " + NEXT
                        + "; this version reads up to " + (NEXT - 1) + ": start a newer version.");
    }

    private static FluxkeeperClient client(ProcessEnsemble ensemble) {
        return FluxkeeperClient.builder()
                .addresses(ensemble.addresses())
                .withoutSession()
                .requestTimeout(SOON)
                .connect()
                .block(SOON);
    }

    /** Returns the persistent znodes with their data. */
    private static Map<String, String> znodes(FluxkeeperClient client) {
        client.raw().sync().block(SOON);
        Map<String, String> found = new TreeMap<>();
        collect(client, "/", found);
        return found;
    }

    private static void collect(FluxkeeperClient client, String path, Map<String, String> found) {
        ServerReply.Data znode = client.raw().get(path).block(SOON);
        if (znode.stat().ephemeralOwner().equals(SessionId.NONE)) {
            found.put(path, znode.data() == null ? "null" : Base64.getEncoder().encodeToString(znode.data()));
        }
        List<String> children = client.raw().children(path).block(SOON).names();
        for (String name : children) {
            collect(client, path.equals("/") ? "/" + name : path + "/" + name, found);
        }
    }

    private static void awaitProgress(Writer writer) {
        long goal = writer.acknowledged() + 100;
        Awaitility.await("writes go on")
                .pollInterval(Duration.ofMillis(5))
                .until(() -> writer.acknowledged() >= goal || !writer.errors.isEmpty());
    }
}
