package io.fluxkeeper.server.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import io.fluxkeeper.server.operator.CommandLines.Run;
import io.fluxkeeper.testing.FluxkeeperExtension;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests CLI contexts in separate processes, each with its own environment. */
@Tag("slow")
class ContextCommandTest {
    @RegisterExtension
    static final FluxkeeperExtension FIRST = FluxkeeperExtension.peers(1);

    @RegisterExtension
    static final FluxkeeperExtension SECOND = FluxkeeperExtension.peers(1);

    private static String first;
    private static String second;

    @TempDir
    private Path directory;

    @BeforeAll
    static void tellThemApart() {
        first = FIRST.ensemble().addresses().get(0).toString();
        second = SECOND.ensemble().addresses().get(0).toString();
        new CommandLines(first).run("create", "/name", "first");
        new CommandLines(second).run("create", "/name", "second");
    }

    private Run run(Map<String, String> variables, String... words) throws IOException {
        Path logging = Files.writeString(directory.resolve("quiet.xml"), "<configuration/>");
        Launcher cli = Launcher.java("-Xmx64m", "-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=" + logging)
                .main("io.fluxkeeper.client.cli.Main", "--timeout=1m", List.of(words))
                .withoutEnvironment("FLUXKEEPER_")
                .separateErrors();
        variables.forEach(cli::environment);
        cli.environment("XDG_CONFIG_HOME", directory.toString());
        try (ChildProcess process = cli.start()) {
            process.closeInput();
            int code = process.awaitExit();
            return new Run(code, process.output(), process.errors());
        }
    }

    /** Precedence: an explicit option, then --context, then an environment variable, then the current context. */
    @Test
    void optionOverridesContextFlagThenEnvironmentThenCurrentContext() throws Exception {
        Map<String, String> toSecond = Map.of("FLUXKEEPER_CONNECT", second);
        assertThat(run(Map.of(), "context", "set", "one", "-c", first)).isEqualTo(new Run(0, "", ""));
        assertThat(run(Map.of(), "context", "use", "one").code()).isZero();

        assertThat(run(Map.of(), "get", "/name").out()).isEqualTo("first\n");
        assertThat(run(toSecond, "get", "/name").out()).isEqualTo("second\n");
        assertThat(run(toSecond, "get", "/name", "--context", "one").out()).isEqualTo("first\n");
        assertThat(run(Map.of(), "--context", "one", "-c", second, "get", "/name")
                        .out())
                .isEqualTo("second\n");
    }

    @Test
    void aUserComesFromItsContextAndTheSecretIsNeverShown() throws Exception {
        Files.writeString(directory.resolve("password"), "s3cret\n");
        assertThat(run(
                                Map.of(),
                                "context",
                                "set",
                                "mine",
                                "-c",
                                first,
                                "--auth",
                                "anna",
                                "--password-file",
                                directory.resolve("password").toString())
                        .code())
                .isZero();
        assertThat(run(Map.of(), "--context", "mine", "whoami").out()).contains("digest:anna:x");
        // A context's credentials are not sent to other peers unless explicitly requested.
        run(Map.of(), "context", "use", "mine");
        assertThat(run(Map.of(), "-c", second, "whoami").out()).doesNotContain("anna");

        assertThat(run(Map.of(), "context").out())
                .isEqualTo("USED  NAME  CONNECT" + " ".repeat(first.length() - 5) + "AUTH\n*     mine  " + first
                        + "  anna\n");
        Run shown = run(Map.of(), "--json", "context", "show");
        assertThat(shown.out())
                .contains("\"name\":\"mine\",\"connect\":\"" + first + "\"")
                .contains("\"auth\":\"anna\"")
                .endsWith("\"used\":true}\n")
                .doesNotContain("s3cret");
        Run wrong = run(Map.of(), "context", "set", "mine", "--auth", "user:anna:s3cret");
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.err())
                .contains("supply the password with password-file")
                .doesNotContain("s3cret");
        assertThat(run(Map.of(), "context", "delete", "mine").code()).isZero();
        assertThat(run(Map.of(), "context", "show", "mine").err()).contains("there is no context 'mine'");
    }
}
