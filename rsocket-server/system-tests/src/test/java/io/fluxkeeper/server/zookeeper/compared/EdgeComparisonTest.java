package io.fluxkeeper.server.zookeeper.compared;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.Main;
import io.fluxkeeper.server.config.ConfigKey;
import io.fluxkeeper.server.operator.CommandLines;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.txn.SetDataTxn;
import org.apache.zookeeper.txn.TxnHeader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Like {@link ComparisonTest}, for the {@link EdgeScenarios}: both servers start from one ZooKeeper snapshot. */
@Tag("slow")
class EdgeComparisonTest {

    private static final long CONTAINER_CHECK_MILLIS = 100;

    @TempDir
    static Path directory;

    private static RealZooKeeper real;
    private static FluxkeeperServer ours;

    @BeforeAll
    static void start() throws Exception {
        File files = directory.resolve("data").toFile();
        FileTxnSnapLog snapshots = new FileTxnSnapLog(files, files);
        snapshots.save(EdgeScenarios.tree(), new ConcurrentHashMap<>(), false);
        TxnHeader header = new TxnHeader(1, 1, 2, System.currentTimeMillis(), OpCode.setData); // the import needs a log
        snapshots.append(new Request(1, 1, OpCode.setData, header, new SetDataTxn("/large", new byte[0], 1), 2));
        snapshots.commit();
        snapshots.close();
        String backup = directory.resolve("backup").toString();
        Path data = directory.resolve("ours");
        assertThat(Main.execute("import-zookeeper", files.toString(), "--out", backup))
                .isZero();
        assertThat(Main.execute(
                        "restore", backup, "--clients-stopped", "--client", "127.0.0.1:0", "--data", data.toString()))
                .isZero();
        ours = FluxkeeperServer.builder()
                .dataDirectory(data)
                .set(ConfigKey.ZOOKEEPER_PORT, "0")
                .start()
                .block(SOON);
        real = new RealZooKeeper(
                directory,
                0,
                "zookeeper.extendedTypesEnabled=true",
                "znode.container.checkIntervalMs=" + CONTAINER_CHECK_MILLIS);
        ComparisonTest.checkContainersEvery(CONTAINER_CHECK_MILLIS, ours);
    }

    @AfterAll
    static void stop() {
        real.close();
        ours.stop().block(SOON);
    }

    static List<Scenario> scenarios() {
        return EdgeScenarios.ALL;
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void clientsSeeTheSameResultsAsWithZooKeeper(Scenario scenario) {
        ComparisonTest.compare(scenario, real, ours);
    }

    @Test
    void nativeClientsCanExpectAnImportedNegativeVersion() {
        CommandLines cli = new CommandLines(ours.clientAddress().toString());

        assertThat(cli.run("set", "--version", "-9", "/native", "x").err()).isEmpty();
        assertThat(cli.run("set", "--version", "-9", "/native", "x").err()).contains("BAD_VERSION");
        assertThat(cli.run("set", "--version", "-9", "/large", "x").err()).contains("BAD_ARGUMENTS");
    }
}
