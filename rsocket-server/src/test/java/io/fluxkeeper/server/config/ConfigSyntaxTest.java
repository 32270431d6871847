package io.fluxkeeper.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.znode.Identity;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the configuration syntax that people, editors and templates produce. */
class ConfigSyntaxTest {
    private static final String HOME = System.getProperty("user.home");
    private static final Map<String, String> ENVIRONMENT = Map.of("DATA_DIR", "/srv/fk", "EMPTY", "");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1.10 | 1.10",
                "010 | 010",
                "on | on",
                "1_000 | 1_000",
                "0x10 | 0x10",
                "2026-12-21 | 2026-12-21",
                "~/fkdata | HOME/fkdata",
                "${DATA_DIR} | /srv/fk",
                "${DATA_DIR}/a | /srv/fk/a",
                "$DATA_DIR/a | /srv/fk/a",
                "${NOWHERE:/var/fk} | /var/fk",
                "${EMPTY:-/var/fk} | /var/fk",
                "${DATA_DIR:-/var/fk} | /srv/fk",
                "a$b | a$b",
                "$${DATA_DIR} | ${DATA_DIR}",
            })
    void dataDirectoryIsParsedAsTyped(String typed, String meant) {
        assertThat(of("data: " + typed + "\n").data()).isEqualTo(Path.of(meant.replace("HOME", HOME)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "data: ${NOWHERE}/x | line 2: data: the environment variable NOWHERE is not set",
                "data: ${data.dir} | line 2: data: ${data.dir} is not a valid environment variable reference; write ${NAME} or ${NAME:default}",
                "data: | line 2: data: \"\" is not allowed; use the path of a directory",
                "data: null | line 2: data: \"\" is not allowed; use the path of a directory",
                "webSocketPort: no | line 2: webSocketPort: \"no\" is not allowed; use a port from 0 to 65535, or off to disable the port",
                "ID: 3 | line 2: id is set twice",
            })
    void syntaxErrorReportsItsLineNumber(String line, String message) {
        assertThatThrownBy(() -> of("id: 1\n" + line + "\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("file.yaml: " + message);
    }

    @Test
    void offDisablesAPort() {
        assertThat(of("webSocketPort: off\n").webSocket()).isNull();
        assertThat(of("webSocketPort: \"7480\"\n").webSocket()).hasToString("127.0.0.1:7480");
    }

    /** Existing configuration files may rely on YAML's number formats. */
    @Test
    void numbersMayBeWrittenAsInYaml() {
        assertThat(of("store: {changesMax: 200_000}\nid: 0x10\n").id()).isEqualTo(new PeerId(16));
        assertThat(of("acceptLoss: yes\n").acceptLoss()).isTrue();
        assertThat(of("id: 010\n").id()).isEqualTo(new PeerId(10));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ensemble:\n  1: a:7501:7401\n  2: b:7501:7401\n",
                "ensemble:\n- 1=a:7501:7401\n- 2=b:7501:7401\n",
                "ensemble:\n- 1: a:7501:7401\n- 2: b:7501:7401\n",
                "ensemble: 1=a:7501:7401, 2=b:7501:7401\n",
                "ENSEMBLE: {1: a:7501:7401, 2: b:7501:7401}\n",
            })
    void anEnsembleIsWrittenAsAMapAListOrALine(String ensemble) {
        assertThat(of("id: 2\n" + ensemble).ensemble()).hasToString("{1=a:7501:7401, 2=b:7501:7401}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"web-socket-port", "WEBSOCKET_PORT", "websocketport"})
    void keysAreCaseInsensitive(String key) {
        assertThat(of(key + ": 7480\n").webSocket()).isNotNull();
    }

    @Test
    void tabIsReportedWithItsPosition() {
        assertThatThrownBy(() -> of("id: 1\ntiming:\n\ttickTime: 50ms\ndata: x\n"))
                .hasMessageStartingWith("file.yaml: line 3 is not YAML: found character '\\t(TAB)'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "# id: 1\n# data: x\n", "---\n", "{}", "timing:\n"})
    void anEmptyFileIsRefused(String empty) throws IOException {
        Path file = Files.writeString(directory.resolve("peer.yaml"), empty);
        assertThatThrownBy(() -> ConfigText.ofFile(file))
                .isInstanceOf(ConfigException.class)
                .hasMessage("config: " + file + " is empty; add settings to the file, or omit --config");
    }

    @Test
    void filesSavedByWindowsEditorsParseTheSame() throws IOException {
        String content = "\uFEFFid: 7\r\ntiming:\r\n  tickTime: 20ms\r\n";
        for (Charset charset :
                new Charset[] {StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE}) {
            Path file = Files.writeString(directory.resolve("peer.yaml"), content, charset);
            assertThat(ServerConfig.of(ConfigText.ofFile(file)).id()).isEqualTo(new PeerId(7));
        }
    }

    /** An existing data directory under the unexpanded path must still be used after an upgrade. */
    @Test
    void existingDataDirectoryAtTheUnexpandedPathStaysInUse() throws IOException {
        Path earlier = Files.createDirectory(directory.resolve("$NOWHERE"));
        assertThat(of("data: " + earlier + "\n").data()).isEqualTo(earlier);

        Path set = Files.createDirectory(directory.resolve("${DATA_DIR}"));
        ConfigText text = ConfigText.ofYaml("data: " + set + "\n", "file.yaml", Map.of("DATA_DIR", "new"));
        assertThat(ServerConfig.of(text).data()).isEqualTo(set);
        Files.createDirectory(directory.resolve("new"));
        assertThat(ServerConfig.of(text).data()).isEqualTo(directory.resolve("new"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "x509:CN=ann,O=Example, digest:doe,john:hash,user:bob",
                "['x509:CN=ann,O=Example', 'digest:doe,john:hash', 'user:bob']"
            })
    void operatorsMayHaveCommasInTheirIds(String value) {
        ConfigText text = ConfigText.ofYaml("access.super: " + value, "file.yaml", Map.of());

        assertThat(text.get(ConfigKey.SUPER))
                .containsExactly(
                        new Identity("x509", "CN=ann,O=Example"),
                        new Identity("digest", "doe,john:hash"),
                        new Identity("user", "bob"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl:ann,bob", "x509:CN=ann,sals:bob", "user:ann,"})
    void aMistypedOperatorIsNotTakenForPartOfAnId(String value) {
        assertThatThrownBy(() -> of("access.super: " + value)).hasMessageContaining("access.super");
    }

    private static ServerConfig of(String yaml) {
        return ServerConfig.of(ConfigText.ofYaml(yaml, "file.yaml", ENVIRONMENT));
    }
}
