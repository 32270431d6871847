package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.server.EmbeddedEnsemble;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;

/** Tests exporting a subtree to lines of text and importing it again. */
@Tag("slow")
class ExportCommandTest {

    private static EmbeddedEnsemble ensemble;
    private static CommandLines shell;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        ensemble = EmbeddedEnsemble.start(1).block(SOON);
        ensemble.ready().block(SOON);
        shell = new CommandLines(ensemble.addresses());
    }

    @AfterAll
    static void stop() {
        ensemble.close().block(SOON);
    }

    @Test
    void exportRoundTripsThroughImport() throws Exception {
        Path binary = Files.write(directory.resolve("binary"), new byte[] {0, (byte) 0xff, 7});
        shell.run("create", "/app", "ü \"quoted\"\nlines");
        shell.run("create", "/app/null");
        shell.run("create", "/app/empty", "");
        shell.run("create", "/app/binary", "--file", binary.toString());
        shell.run("create", "/app/read", "x", "--acl", "world:anyone:ra");

        CommandLines.Run exported = shell.run("export", "--acl", "/app");
        assertThat(exported.err()).isEmpty();
        assertThat(exported.lines())
                .containsExactly(
                        "{\"path\":\"/app\",\"data\":\"ü \\\"quoted\\\"\\nlines\",\"acl\":\"world:anyone:cdrwa\"}",
                        "{\"path\":\"/app/binary\",\"dataBase64\":\"AP8H\",\"acl\":\"world:anyone:cdrwa\"}",
                        "{\"path\":\"/app/empty\",\"data\":\"\",\"acl\":\"world:anyone:cdrwa\"}",
                        "{\"path\":\"/app/null\",\"data\":null,\"acl\":\"world:anyone:cdrwa\"}",
                        "{\"path\":\"/app/read\",\"data\":\"x\",\"acl\":\"world:anyone:ra\"}");

        CommandLines.Run imported = shell.withInput("\ufeff" + exported.out(), "import", "--into", "/copies/app", "-");
        assertThat(imported).isEqualTo(new CommandLines.Run(0, "5 znodes\n", ""));
        assertThat(shell.run("export", "--acl", "/copies/app").out().replace("/copies/app", "/app"))
                .isEqualTo(exported.out());

        Path file = Files.writeString(directory.resolve("lines"), exported.out());
        assertThat(shell.run("import", file.toString()).err())
                .startsWith(
                        "fluxkeeper: NODE_EXISTS: /app exists already; 0 znodes were already imported. Rerun with --overwrite to continue");
        shell.run("set", "/app", "changed");
        assertThat(shell.run("import", "--overwrite", file.toString()).err())
                .as("nobody may write to it")
                .contains("NO_AUTH");
        assertThat(shell.run("get", "/app").out()).startsWith("ü");
    }

    @Test
    void importReportsAnEmptyInput() {
        assertThat(shell.withInput("\n", "import", "--acl", "-").err()).contains("nothing was imported");
    }

    @Test
    void importStopsAtTheFirstRejectedLine() {
        shell.run("create", "-p", "/stop/there");
        String many = IntStream.range(0, 250)
                .mapToObj(i -> "{\"path\":\"/stop/" + i + "\"}\n")
                .collect(Collectors.joining());
        String lines = many + "{\"path\":\"/stop/there\"}\n{\"path\":\"/stop/later\"}";
        assertThat(shell.withInput(lines, "import", "--acl", "-").err())
                .contains("/stop/there exists already; 250 znodes were already imported");
        assertThat(shell.run("get", "/stop/later").err()).contains("NO_NODE");
        assertThat(shell.withInput(lines, "import", "--acl", "--overwrite", "-").out())
                .isEqualTo("252 znodes\n");

        CommandLines.Run refused = shell.withInput("""
                {"path":"/refused","data":"x","acl":"auth::cdrwa"}
                {"path":"/refused/child"}
                """, "import", "--acl", "-");
        assertThat(refused.err()).contains("INVALID_ACL", "0 znodes were imported");
        assertThat(shell.run("get", "/refused").err()).contains("NO_NODE");
    }

    @Test
    void importOverwritesAnAclOnlyIfTheLineHasOne() {
        shell.run("create", "/acl", "--acl", "world:anyone:crwa");
        shell.run("create", "/acl/kept", "--acl", "world:anyone:rwa");
        shell.withInput("""
                {"path":"/acl","data":"a","acl":"world:anyone:r"}
                {"path":"/acl/kept","data":"b"}
                """, "import", "--overwrite", "-");
        assertThat(shell.run("export", "--acl", "/acl").out()).isEqualTo("""
                {"path":"/acl","data":"a","acl":"world:anyone:r"}
                {"path":"/acl/kept","data":"b","acl":"world:anyone:rwa"}
                """);
    }

    @Test
    void exportDuringWritesIsPointInTimeConsistent() {
        FluxkeeperClient client =
                FluxkeeperClient.builder().addresses(shell.address()).connect().block(SOON);
        Flux.range(1_000, 1_000)
                .flatMap(i -> client.raw()
                        .create(CreateSpec.of("/busy/" + i)
                                .data("x".repeat(1_000).getBytes(StandardCharsets.UTF_8))
                                .withParents()))
                .blockLast(SOON);
        Disposable writes = Flux.range(0, 100_000)
                .map(i -> i.toString().getBytes(StandardCharsets.UTF_8))
                .flatMap(
                        value -> client.multi()
                                .set("/busy/1000", value, -1)
                                .set("/busy/1999", value, -1)
                                .run(),
                        4)
                .subscribe();
        try {
            List<String> lines = shell.run("export", "/busy").lines();
            assertThat(lines).hasSize(1_001);
            assertThat(lines.get(1).replace("/busy/1000", "/busy/1999")).isEqualTo(lines.get(1_000));
        } finally {
            writes.dispose();
            client.close().block(SOON);
        }
    }

    @Test
    void importAcceptsFilesReformattedByOtherTools() throws Exception {
        Path file = Files.writeString(
                directory.resolve("lines"),
                "\ufeff\r\n{\r\n \"path\": \"/wide\",\r\n \"data\": \"ü\"\r\n}\r\n\r\n",
                StandardCharsets.UTF_16LE);
        assertThat(shell.run("import", "--acl", file.toString()).err()).isEmpty();
        assertThat(shell.run("get", "/wide").out()).startsWith("ü");
    }

    @Test
    void importNeverDropsDataSilently() {
        assertThat(shell.withInput("{\"path\":\"/n\",\"data\":5}", "import", "--acl", "-")
                        .err())
                .contains("field 'data' must be a JSON string");
        assertThat(shell.withInput("{\"path\":\"/n\"}\n{\"path\":\"/o\",\"Data\":\"5\"}", "import", "--acl", "-")
                        .err())
                .contains("line 2", "unknown field \"Data\"", "1 znodes were imported");
    }

    @Test
    void invalidLineIsReportedWithItsNumber() throws Exception {
        Path file = Files.writeString(directory.resolve("lines"), "{\"path\":\"/b\",\"data\":\"1\"}\nnonsense\n");
        CommandLines.Run run = shell.run("import", "--acl", file.toString());
        assertThat(run.code()).isNotZero();
        assertThat(run.err()).startsWith("fluxkeeper: line 2 of " + file + ": invalid JSON");
        assertThat(shell.withInput("{\"path\":\"b\"}\n", "import", "--acl", "-").err())
                .contains("line 1 of -");
        assertThat(shell.run("export", "/not/there").err())
                .startsWith("fluxkeeper: NO_NODE: /not/there does not exist");
    }

    @Test
    void exportNamesWhatItNeverCopies() {
        shell.run("create", "/plain");
        assertThat(shell.run("export", "/plain").err()).isEmpty();
        assertThat(shell.run("export", "--acl", "/").err()).contains("users, quotas");
    }

    @Test
    void aNameThatOnlyLooksSequentialFailsNoCopy() {
        shell.run("create", "/phones", "--acl", "world:anyone:cr");
        assertThat(shell.withInput("{\"path\":\"/phones/0612345678\"}", "import", "--acl", "-"))
                .isEqualTo(new CommandLines.Run(0, "1 znodes\n", ""));
        for (String name : List.of("tel-0612345678", "0000000042")) {
            assertThat(shell.withInput("{\"path\":\"/phones/" + name + "\"}", "import", "--acl", "-")
                            .code())
                    .isZero();
        }
        assertThat(shell.run("cp", "/phones/0612345678", "/phones/fax-0612345678")
                        .code())
                .isZero();
    }

    @Test
    void aNumberedNameCostsOneWriteWithoutAdminOnItsParent() {
        shell.run("create", "/accounts", "--acl", "world:anyone:cdrw");

        CommandLines.Run run = shell.withInput("{\"path\":\"/accounts/0000004711\"}", "import", "--acl", "-");
        shell.run("cp", "/accounts/0000004711", "/accounts/no-0000004712");

        assertThat(shell.run("stat", "--json", "/accounts").out()).contains("\"cversion\":2,");
        assertThat(run.code()).isZero();
        assertThat(run.err()).contains("warning: if the children of /accounts are sequential");
    }

    @Test
    void aNumberBeyondTheStatedCounterCostsOneWriteWithoutAdmin() {
        CommandLines.Run run = shell.withInput("""
        {"path":"/stated","acl":"world:anyone:cdrw","sequence":1}
        {"path":"/stated/0000004711"}
        """, "import", "--acl", "-");

        assertThat(run.code()).isZero();
        assertThat(shell.run("stat", "--json", "/stated").out()).contains("\"cversion\":1,");
    }

    @Test
    void aNumberedNameRaisesItsParentsCounterWithAdmin() {
        shell.withInput("{\"path\":\"/single/item-0000000007\"}", "import", "--acl", "-");

        assertThat(shell.run("create", "--sequential", "/single/item-").out()).contains("item-0000000008");
    }

    @Test
    void importedDirectoriesWithoutCountersContinueAfterTheirChildrenWithoutAdmin() {
        CommandLines.Run run = shell.withInput("""
        {"path":"/first","acl":"world:anyone:cdrw"}
        {"path":"/first/item-0000000007"}
        {"path":"/second","acl":"world:anyone:cdrw"}
        {"path":"/second/item-0000000005"}
        """, "import", "--acl", "-");

        assertThat(run.err()).isEmpty();
        assertThat(shell.run("create", "--sequential", "/first/item-").out()).contains("item-0000000008");
        assertThat(shell.run("create", "--sequential", "/second/item-").out()).contains("item-0000000006");
    }

    @Test
    void aStatedCounterThatCannotBeRestoredFailsTheImport() {
        CommandLines.Run run = shell.withInput("""
        {"path":"/items","sequence":500000,"acl":"world:anyone:cdrw"}
        {"path":"/items/item-0000499999"}
        """, "import", "--acl", "-");
        assertThat(run.code()).isOne();
        assertThat(run.err()).contains("the sequence counter of /items was not restored");
    }
}
