package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.Zxid;
import io.fluxkeeper.core.protocol.ClientRequest;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests data arguments: text is stored verbatim, a file needs an option, and {@code -} means standard input. */
class DataOptionsIT {
    private static final Zxid AT = Zxid.of(4, 17);

    /** The working directory of the tests is the module directory. */
    private static final String FILE_THAT_EXISTS = "pom.xml";

    private StubPeer peer;

    @BeforeEach
    void start() {
        Stat stat = new Stat(AT, AT, 0, 0, 1, 0, 0, io.fluxkeeper.core.SessionId.NONE, 0, 0, AT);
        peer = new StubPeer()
                .on(ClientRequest.SetData.class, request -> new ServerReply.DataSet(AT, stat))
                .on(
                        ClientRequest.Create.class,
                        request -> new ServerReply.Created(AT, ZnodePath.of(request.path()), stat));
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    private CliResult run(String input, String... args) {
        return CliResult.withInput(
                input,
                Stream.concat(Stream.of("-c", peer.address()), Stream.of(args)).toArray(String[]::new));
    }

    private byte[] stored() {
        return peer.received(ClientRequest.SetData.class).get(0).data();
    }

    private String storedText() {
        return new String(stored(), StandardCharsets.UTF_8);
    }

    @Test
    void atFileArgumentIsStoredLiterallyWithAHint() {
        assertThat(run("", "set", "/a", "@" + FILE_THAT_EXISTS))
                .isEqualTo(
                        new CliResult(
                                0,
                                "version 1\n",
                                "fluxkeeper: '@pom.xml' is stored as typed; to store the file's contents, use --file pom.xml\n"));
        assertThat(storedText()).isEqualTo("@" + FILE_THAT_EXISTS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"@nobody", "@", "a@b"})
    void noHintIsPrintedForDataThatCannotBeAFileName(String data) {
        assertThat(run("", "set", "/a", data)).isEqualTo(new CliResult(0, "version 1\n", ""));
        assertThat(storedText()).isEqualTo(data);
    }

    @Test
    void doubleAtSignIsStoredLiterally() {
        assertThat(run("", "set", "/a", "@@ -1 +1 @@").err())
                .isEqualTo("fluxkeeper: '@@ -1 +1 @@' is stored as typed, including both @ signs\n");
        assertThat(storedText()).isEqualTo("@@ -1 +1 @@");
    }

    @Test
    void shellStoresAtFileAndDashLiterally() {
        CliResult run = run("set /a @pom.xml\nset /a -\n", "shell");

        assertThat(run.code()).isZero();
        assertThat(peer.received(ClientRequest.SetData.class))
                .extracting(set -> new String(set.data(), StandardCharsets.UTF_8))
                .containsExactly("@pom.xml", "-");
    }

    /** Scripts may keep options in a file. */
    @Test
    void argumentsBeforeThePathCanComeFromAnArgumentFile(@TempDir Path directory) throws Exception {
        Path arguments = Files.writeString(directory.resolve("production"), "-c " + peer.address() + "\nset\n");

        assertThat(CliResult.of("@" + arguments, "/a", "x").code()).isZero();
        assertThat(storedText()).isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/a -", "--file - /a", "-f - /a"})
    void aDashIsStandardInput(String arguments) {
        assertThat(run("two\nlines\n", ("set " + arguments).split(" "))).isEqualTo(new CliResult(0, "version 1\n", ""));
        assertThat(storedText()).isEqualTo("two\nlines\n");
    }

    @Test
    void createReadsStandardInputToo() {
        assertThat(run("x", "create", "/a", "-").code()).isZero();
        assertThat(peer.received(ClientRequest.Create.class).get(0).data()).isEqualTo(new byte[] {'x'});
    }

    /** A script that means to store a literal dash has empty standard input. */
    @Test
    void aDashWithoutInputIsRefused() {
        CliResult refused = run("", "set", "/a", "-");
        assertThat(refused.code()).isEqualTo(Cli.USAGE);
        assertThat(refused.err()).contains("standard input is empty");

        run("-", "set", "/a", "-");
        assertThat(storedText()).isEqualTo("-");
    }

    @Test
    void emptyStdinIsStoredAsEmptyDataWhenExplicitlyRequested() {
        assertThat(run("", "set", "--file", "-", "/a")).isEqualTo(new CliResult(0, "version 1\n", ""));
        assertThat(stored()).isEmpty();
    }

    @Test
    void aFileIsStoredByteForByte(@TempDir Path directory) throws Exception {
        byte[] bytes = new byte[400_000]; // too long for an argument
        new Random(1).nextBytes(bytes);
        Path file = Files.write(directory.resolve("two words"), bytes);

        assertThat(run("", "set", "/a", "--file", file.toString()).code()).isZero();
        assertThat(stored()).isEqualTo(bytes);
    }

    @Test
    void oversizedInputIsRejectedWithoutReadingItAll(@TempDir Path directory) throws Exception {
        Path file = Files.write(directory.resolve("large"), new byte[(15 << 20) + 1]);

        CliResult run = run("", "set", "/a", "--file", file.toString());

        assertThat(run.code()).isEqualTo(Cli.USAGE);
        assertThat(run.err()).contains("large is longer than 15 MiB");
    }
}
