package io.fluxkeeper.client.options;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the context file, both as users write it and as commands modify it. */
class ContextFileTest {
    private static final String PLAIN = """
            # mine
            use = production

            [production]
            connect = 10.0.0.1:7400,10.0.0.2:7400
            ca = /etc/ca #1.pem
            """;

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void place() {
        file = directory.resolve("fluxkeeper").resolve("contexts");
    }

    private ContextFile read(byte[] bytes) throws IOException {
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
        return ContextFile.read(file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[a]\nconnect = h:1",
                "[a]\r\nconnect = h:1\r\n",
                "[a]\rconnect = h:1\r",
                "\uFEFF[a]\nconnect = h:1\n",
                "\n  [ a ]  # the first\n\n\t Connect:h:1  ; here\n",
                "[\"a\"]\nconnect = \"h:1\"  # quoted",
                "[a]\nCONNECT\u00a0=\u00a0'h:1'\n;connect = other:1"
            })
    void toleratesFormattingAndEncodingVariants(String text) throws IOException {
        assertThat(read(text.getBytes(UTF_8)).get("a").values()).isEqualTo(Map.of("connect", "h:1"));
        String wide = text.startsWith("\uFEFF") ? text : "\uFEFF" + text;
        assertThat(read(wide.getBytes(UTF_16LE)).get("a").values()).isEqualTo(Map.of("connect", "h:1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `[a]\nconnekt = h:1` | line 2: unknown key 'connekt' in a context; valid keys: connect, tls, ca
            `connect = h:1` | line 1: unknown key 'connect' before the first [NAME]; valid keys: use
            `[a]\nconnect = h:1\nconnect = h:2` | line 3: key 'connect' is set twice; remove one of the lines
            `[a]\n\n[a]` | line 3: context a is defined twice
            `[a]\nh:1 h:2` | line 2: unknown key 'h' in a context
            `[a]\nlocalhost` | line 2: expected a setting (KEY = VALUE) or a context header ([NAME])
            `[a b]` | line 1: a context name must have at most 64 characters (letters, digits, '.', '_' or '-'), but is 'a b'
            `[a]\ntls = yes` | line 2: tls must be true or false, not 'yes'
            """)
    void parseErrorReportsItsLineNumber(String text, String message) {
        assertThatThrownBy(() -> read(text.getBytes(UTF_8)))
                .isInstanceOf(ContextException.class)
                .hasMessageContaining(message);
    }

    @Test
    void booleanIsCaseInsensitiveAndNonUtf8FileIsRejected() throws IOException {
        assertThat(read("[a]\ntls = True".getBytes(UTF_8)).get("a").values()).isEqualTo(Map.of("tls", "True"));
        assertThatThrownBy(() -> read(new byte[] {'#', (byte) 0xfc, '\n'}))
                .hasMessage(file + " is not UTF-8; save it as UTF-8");
    }

    @Test
    void inlinePasswordIsRejectedAndNotEchoed() {
        assertThatThrownBy(() -> read("[a]\nauth = user:anna:secret".getBytes(UTF_8)))
                .hasMessageContaining(
                        "line 2: auth must be NAME, user:NAME or digest:NAME; supply the password with password-file")
                .hasMessageNotContaining("secret");
    }

    @Test
    void savePreservesOtherContentAndKeepsTheFilePrivate() throws IOException {
        ContextFile contexts = read(PLAIN.getBytes(UTF_8));
        assertThat(contexts.current()).isEqualTo("production");
        contexts.set("production", Map.of("connect", "10.0.0.3:7400", "tls", "true", "ca", ""));
        contexts.set("test", Map.of("connect", "h:1"));
        contexts.use("test");
        contexts.save();
        assertThat(file).hasContent("""
                # mine
                use = test

                [production]
                connect = 10.0.0.3:7400
                tls = true

                [test]
                connect = h:1
                """);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        ContextFile again = ContextFile.read(file);
        again.delete("test");
        again.save();
        assertThat(ContextFile.read(file).current()).isNull();
        assertThat(ContextFile.read(file).names()).containsExactly("production");
        assertThatThrownBy(() -> again.use("prodution")).hasMessageContaining("did you mean production?");
    }

    @Test
    void missingFileHasNoContexts() throws IOException {
        ContextFile none = ContextFile.read(file);
        assertThat(none.names()).isEmpty();
        none.set("a", Map.of("connect", "h:1"));
        none.save();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.getParent())))
                .isEqualTo("rwx------");
        assertThat(ContextFile.read(file).names()).containsExactly("a");
    }

    @Test
    void passwordIsReadFromAFileOrEnvironmentVariable() throws IOException {
        Path secret = directory.resolve("secret");
        Files.write(secret, "\uFEFFs3cret\r\n".getBytes(UTF_8));
        ContextFile contexts = read(("[a]\nauth = user:anna\npassword-file = " + secret
                        + "\n[b]\nauth = bert\npassword-variable = SECRET\n[c]\nauth = carl")
                .getBytes(UTF_8));
        assertThat(contexts.get("a").credential(Map.of())).isEqualTo("user:anna:s3cret");
        assertThat(contexts.get("b").credential(Map.of("SECRET", "x"))).isEqualTo("bert:x");
        assertThatThrownBy(() -> contexts.get("b").credential(Map.of()))
                .hasMessage("context b: the environment variable SECRET, which must hold the password, is not set");
        assertThatThrownBy(() -> contexts.get("c").credential(Map.of())).hasMessageContaining("password-file");
    }

    @Test
    void defaultLocationIsTheUserConfigDirectory() {
        assertThat(ContextFile.location(Map.of("XDG_CONFIG_HOME", "/x"))).hasToString("/x/fluxkeeper/contexts");
        assertThat(ContextFile.location(Map.of("FLUXKEEPER_CONTEXTS", "/y"))).hasToString("/y");
        assertThat(ContextFile.location(Map.of()).toString()).endsWith("/.config/fluxkeeper/contexts");
    }
}
