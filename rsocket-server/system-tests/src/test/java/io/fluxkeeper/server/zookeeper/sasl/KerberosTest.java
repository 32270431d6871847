package io.fluxkeeper.server.zookeeper.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests Kerberos authentication, as HBase and Hadoop use it. */
@Tag("slow")
class KerberosTest {
    @TempDir
    private Path directory;

    @Test
    void ticketAuthenticatesTheIdentityUsedInAcls() throws Exception {
        Path log = directory.resolve("process.log");
        List<String> said = SaslClients.run(
                KerberosProcess.class,
                log,
                List.of(),
                List.of(
                        directory.toString(),
                        "hbase/host1",
                        "hbase/host2",
                        "otto",
                        "--",
                        "hbasehost1",
                        "hbasehost2",
                        "otto",
                        "otto zookeeper/another"));
        assertThat(said)
                .as("%s", Files.readString(log))
                .containsExactly(
                        "hbasehost1: [sasl:hbase] reads what is of sasl:hbase",
                        "hbasehost2: [sasl:hbase] reads what is of sasl:hbase",
                        "otto: [sasl:otto] NOAUTH",
                        "otto zookeeper/another: AuthFailed");
    }
}
