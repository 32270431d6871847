package io.fluxkeeper.server;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static io.fluxkeeper.server.SinglePeerEnsemble.assertDenied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.fluxkeeper.client.BadRequestException;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.client.Quota;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.client.cli.Cli;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.core.protocol.ErrorCode;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.QuotaLimits;
import io.fluxkeeper.core.znode.QuotaUse;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests setting, viewing and exceeding quotas with both command lines and the Java client. */
@Tag("slow")
class QuotaTest {
    @TempDir
    private Path data;

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private SinglePeerEnsemble peer;
    private FluxkeeperClient client;

    @BeforeEach
    void start() {
        peer = new SinglePeerEnsemble(data, server -> server.meterRegistry(meters));
        client = peer.client();
        client.raw().create("/app", new byte[3]).block(SOON);
    }

    @AfterEach
    void stop() throws InterruptedException {
        peer.close();
    }

    private record Run(int code, String out, String err) {}

    private Run run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String[] all =
                Stream.concat(Stream.of("-c", peer.address()), Stream.of(words)).toArray(String[]::new);
        int code = Cli.run(
                all,
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                new AtomicBoolean());
        return new Run(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void clientSetsReadsHitsAndRemovesAQuota() {
        QuotaLimits limits = new QuotaLimits(1L, null, 2L, 10L);
        assertThat(client.admin().quota("/app").block(SOON)).isNull();
        client.admin().setQuota("/app", new QuotaLimits(null, null, 1L, null)).block(SOON);
        client.admin().setQuota("/app", limits).block(SOON);
        client.raw().create("/app/a", new byte[4]).block(SOON);

        assertThat(client.admin().quota("/app").block(SOON)).isEqualTo(new Quota(limits, new QuotaUse(2, 7)));
        assertThatThrownBy(() -> client.raw().create("/app/b", null).block(SOON))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.QUOTA_EXCEEDED));
        await().until(() -> meters.get("fluxkeeper.quotas.exceeded").gauge().value() == 1);

        client.admin().deleteQuota("/app").block(SOON);
        client.raw().create("/app/b", null).block(SOON);
        assertThat(client.admin().quota("/app").block(SOON)).isNull();
        assertThat(client.raw().children("/zookeeper/quota").block(SOON).names())
                .isEmpty();
    }

    /** Quota usage includes znodes that the caller may not be allowed to read. */
    @Test
    void quotaUsageIsVisibleOnlyWithAdminPermission() {
        client.admin().setQuota("/app", new QuotaLimits(null, null, 1L, null)).block(SOON);
        client.raw()
                .setAcl("/app", List.of(new Acl(Acl.ALL - Acl.ADMIN, Identity.ANYONE)), -1)
                .block(SOON);
        assertDenied(() -> client.admin().quota("/app").block(SOON));
        assertThatThrownBy(() -> client.raw().create("/app/a", null).block(SOON))
                .hasMessage("QUOTA_EXCEEDED: this exceeds the quota of /app");
    }

    @Test
    void quotaOnAMissingOrReservedPathIsRejectedWithAReason() {
        assertThatThrownBy(() ->
                        client.admin().setQuota("/none/a", QuotaLimits.NONE).block(SOON))
                .isInstanceOf(NoNodeException.class)
                .hasMessage("NO_NODE: /none/a does not exist");
        assertThatThrownBy(() -> client.admin().deleteQuota("/app").block(SOON)).isInstanceOf(NoNodeException.class);
        for (String path : List.of("/", "/zookeeper", "/zookeeper/config")) {
            assertThatThrownBy(() ->
                            client.admin().setQuota(path, QuotaLimits.NONE).block(SOON))
                    .isInstanceOf(BadRequestException.class)
                    .hasMessageContaining(path + " cannot have a quota");
        }
    }

    @Test
    void cliShowsAndChangesQuotas() {
        assertThat(run("quota", "/app")).isEqualTo(new Run(1, "", "fluxkeeper: NO_NODE: /app has no quota\n"));
        assertThat(run("quota", "--znodes", "20", "--soft-bytes", "5", "/app")).isEqualTo(new Run(0, """
                        THERE ARE  SOFT LIMIT  LIMIT
                znodes  1          -           20
                bytes   3          5           -
                """, ""));
        assertThat(run("--json", "quota", "--znodes", "none", "--bytes", "100", "/app"))
                .isEqualTo(new Run(
                        0,
                        "{\"path\":\"/app\",\"znodes\":1,\"bytes\":3,\"softZnodesMax\":null,\"softBytesMax\":5,"
                                + "\"znodesMax\":null,\"bytesMax\":100}\n",
                        ""));
        assertThat(run("--json", "quota", "--bytes", "4MB", "--soft-bytes", "1Ki", "/app")
                        .out())
                .contains(":4000000", ":1024");
        assertThat(run("quota", "--znodes", "1k", "/app").code()).isEqualTo(2);
        assertThat(run("quota", "--bytes", "many", "/app").err())
                .contains("a quota limit must be 0 or more, or none for no limit, not 'many'");
        assertThat(run("quota", "--delete", "--bytes", "1", "/app").code()).isEqualTo(2);
        assertThat(run("quota", "--delete", "/app")).isEqualTo(new Run(0, "", ""));
        assertThat(run("quota", "/app").code()).isEqualTo(1);
    }

    @Test
    void zooKeepersCommandLineWorksToo() throws Exception {
        String output = zkCli("""
                setquota -N 2 /app
                listquota /app
                create /app/a
                create /app/b
                setquota -B 5 /app
                set /app/a 123
                delquota -N /app
                create /app/b
                listquota /app
                delquota /app
                listquota /app
                set /app/a 123
                """);

        assertThat(output.lines().map(line -> line.replaceAll("\\[zk: [^]]*] ", "")))
                .containsSubsequence(
                        "Output quota for /app count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=2",
                        "Output stat for /app count=1,bytes=3",
                        "Created /app/a",
                        "Quota has exceeded : /app/b",
                        "Quota has exceeded : /app/a",
                        "Created /app/b",
                        "Output quota for /app count=-1,bytes=-1=;byteHardLimit=5;countHardLimit=-1",
                        "Output stat for /app count=3,bytes=3",
                        "quota for /app does not exist.");
        assertThat(client.raw().get("/app/a").block(SOON).data()).hasSize(3);
        assertThat(client.raw().children("/zookeeper/quota").block(SOON).names())
                .isEmpty();
    }

    /**
     * Feeds the lines to {@code zkCli.sh}.
     *
     * @return its output
     */
    private String zkCli(String lines) {
        try (ChildProcess process = Launcher.java("-Xmx64m", "-XX:TieredStopAtLevel=1")
                .main("org.apache.zookeeper.ZooKeeperMain", "-waitforconnection", "-server", peer.zooKeeperAddress())
                .start()) {
            process.closeInput(lines + "quit\n");
            process.awaitExit();
            return process.output();
        }
    }
}
