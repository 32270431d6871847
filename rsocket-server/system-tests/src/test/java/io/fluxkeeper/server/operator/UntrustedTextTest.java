package io.fluxkeeper.server.operator;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.client.CreateSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.recipe.lock.DistributedLock;
import io.fluxkeeper.client.recipe.lock.LockSpec;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.server.FluxkeeperServer;
import io.fluxkeeper.server.operator.CommandLines.Run;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text that another client chose cannot control the terminal, and the ACLs that commands print can be read back. */
class UntrustedTextTest {
    private static final String OVERRIDE = Character.toString(0x202e);
    private static final String HOSTILE = "eve\u001b[2J\u009b1m" + OVERRIDE + "\t\r\nfake";
    private static final String PATH = "/names/a" + OVERRIDE + "b";
    private static final String DATA = "one\ttwo\r\n" + OVERRIDE;
    private static final List<Acl> ACL = List.of(
            new Acl(Acl.ALL, new Identity("x509", "CN=ann,O=Example")),
            new Acl(Acl.READ, new Identity("sasl", HOSTILE)),
            new Acl(Acl.READ, new Identity("sasl", "a:r,user:b")),
            Acl.OPEN);

    private static FluxkeeperServer server;
    private static FluxkeeperClient client;
    private static CommandLines commands;

    @BeforeAll
    static void start() {
        server = FluxkeeperServer.builder().start().block(SOON);
        server.ready().block(SOON);
        commands = new CommandLines(List.of(server.clientAddress()));
        client = FluxkeeperClient.builder()
                .addresses(server.clientAddress().toString())
                .authenticate("digest", HOSTILE + ":secret")
                .connect()
                .block(SOON);
        client.raw()
                .create(CreateSpec.of(PATH).data(DATA.getBytes(UTF_8)).withParents())
                .block(SOON);
        client.raw().create(CreateSpec.of("/acl").acl(ACL)).block(SOON);
        DistributedLock.of(LockSpec.exclusive("/lock").heldBy("eve" + OVERRIDE))
                .acquire(client)
                .block(SOON);
    }

    @AfterAll
    static void stop() {
        client.close().block(SOON);
        server.stop().block(SOON);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clients",
                "top --window 1m -n 100",
                "holders /lock",
                "holders /",
                "getacl /acl",
                "ls /names",
                "ls -l /names",
                "ls -R /names",
                "count /names",
                "biggest /names",
                "observe --data --count 4 /names",
                "watch --subtree --data --from 0:0 --count 2 /names",
                "create PATH",
                "get PATH/missing",
                "stat PATH/missing",
                "--timeout PATH status",
                "create -s PATH"
            })
    void controlCharactersAreEscaped(String command) {
        Run run = commands.run(command.replace("PATH", PATH).split(" "));

        assertThat(run.out() + run.err())
                .contains("\\u202e")
                .doesNotContain("\u001b", "\u009b", OVERRIDE, "\r", "\nfake");
    }

    @Test
    void dataThatWouldOverwriteItsLineIsNotPrintedAsText() {
        succeeds(commands.run("create", "/overwrites", "ab\rc"));

        assertThat(commands.run("get", "/overwrites").lines()).containsExactly("base64:YWINYw==");
    }

    @Test
    void dataAndJsonAreUnchanged() throws Exception {
        assertThat(commands.run("get", PATH).out()).isEqualTo(DATA + System.lineSeparator());
        assertThat(commands.run("get", "--raw", PATH).out()).isEqualTo(DATA);
        String json = commands.run("--json", "get", PATH).out();
        assertThat(json).contains(PATH);
        assertThat(new ObjectMapper().readTree(json).get("data").asText()).isEqualTo(DATA);
    }

    @Test
    void setaclAndCreateTakeWhatGetaclPrints() {
        Run printed = commands.run("getacl", "/acl");
        assertThat(printed.lines()).hasSameSizeAs(ACL).startsWith("x509:CN=ann,O=Example:cdrwa");

        succeeds(commands.run("create", "--acl", printed.out(), "/created"));
        succeeds(commands.run("create", "/set"));
        succeeds(commands.run("setacl", "/set", String.join(",", printed.lines())));

        assertThat(aclOf("/created")).isEqualTo(ACL);
        assertThat(aclOf("/set")).isEqualTo(ACL);
    }

    @Test
    void importTakesWhatExportPrints() {
        String exported = commands.run("export", "--acl", "/acl").out();

        succeeds(commands.withInput(exported, "import", "--into", "/imported", "-"));

        assertThat(aclOf("/imported")).isEqualTo(ACL);
    }

    private static List<Acl> aclOf(String path) {
        return client.raw().acl(path).block(SOON).acl();
    }

    private static void succeeds(Run run) {
        assertThat(run.code()).as(run.err()).isZero();
    }
}
