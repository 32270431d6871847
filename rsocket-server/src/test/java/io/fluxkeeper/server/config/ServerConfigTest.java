package io.fluxkeeper.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fluxkeeper.core.PeerId;
import io.fluxkeeper.core.consensus.zab.ZabLimits;
import io.fluxkeeper.core.replica.contract.ReplicaConfig;
import io.fluxkeeper.server.loop.JournalThread;
import io.fluxkeeper.server.loop.MailboxBounds;
import io.fluxkeeper.server.loop.StoreThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerConfigTest {
    @Test
    void defaultsToAStandalonePeer() {
        ServerConfig config = ServerConfig.of(new ConfigText());

        assertThat(config.isAlone()).isTrue();
        assertThat(config.clients()).hasToString("127.0.0.1:7400");
        assertThat(config.webSocket()).isNull();
        assertThat(config.data()).isEqualTo(Path.of("fluxkeeper-data"));
    }

    /** Defaults are declared twice and must agree: as text in the keys, for the manual, and in the records. */
    @Test
    void defaultsMatchThoseOfTheComponentRecords() {
        ServerConfig config = ServerConfig.of(new ConfigText());

        assertThat(config.timing()).isEqualTo(EnsembleTiming.DEFAULT);
        assertThat(config.mailbox()).isEqualTo(MailboxBounds.DEFAULT);
        assertThat(config.replica()).isEqualTo(ReplicaConfig.Bounds.DEFAULT);
        assertThat(config.journal()).isEqualTo(JournalThread.Settings.DEFAULT);
        assertThat(config.store()).isEqualTo(StoreThread.Settings.DEFAULT);
        assertThat(config.historyEntriesKept()).isEqualTo(ZabLimits.DEFAULT.historyEntriesKept());
    }

    @Test
    void readsEveryLevelOfAFile() {
        ServerConfig config = of("""
                id: 2
                ensemble:
                  1: 127.0.0.1:7501:7401
                  2: "[::1]:7502:7402"
                found: [1, 2]
                webSocketPort: 7480
                shutdownTimeout: 3s
                timing:
                  tickTime: 20ms
                mailbox:
                  clientInputsMax: 5
                replica:
                  readWait: 1s
                  replyBytesMax: 2MiB
                """);

        assertThat(config.id()).isEqualTo(new PeerId(2));
        assertThat(config.clients()).hasToString("[::1]:7402");
        assertThat(config.webSocket()).hasToString("[::1]:7480");
        assertThat(config.ensemble().get(new PeerId(1)).forPeers()).hasToString("127.0.0.1:7501");
        assertThat(config.found()).containsExactly(new PeerId(1), new PeerId(2));
        assertThat(config.shutdownTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(config.mailbox().clientInputsMax()).isEqualTo(5);
        assertThat(config.replica().readWaitTicks()).isEqualTo(50);
        assertThat(config.replica().replyBytesMax()).isEqualTo(2 << 20);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "clientInputMax: 3 | file.yaml: line 1: unknown key \"clientInputMax\"; did you mean \"mailbox.clientInputsMax\"?",
                "mailbox: {clientInputMax: 3} | file.yaml: line 1: unknown key \"mailbox.clientInputMax\"; did you mean \"mailbox.clientInputsMax\"?",
                "dat: x | file.yaml: line 1: unknown key \"dat\"; did you mean \"data\"?",
                "id: one | file.yaml: line 1: id: \"one\" is not allowed; use a whole number from 1 to 255",
                "data: [a, b] | file.yaml: line 1: data: expected a single value, not a list or a map; use the path of a directory",
                "just text | file.yaml: line 1: expected key-value pairs, such as \"id: 1\"",
                "mailbox: 7 | file.yaml: line 1: expected key-value pairs, such as \"id: 1\"",
                "store: {commitBytes: 8 parsecs} | file.yaml: line 1: store.commitBytes: \"8 parsecs\" is not allowed; use a size such as 512KiB, 8MiB or 1GiB, or auto to derive it from the heap size",
                "store: {commitInterval: 3} | file.yaml: line 1: store.commitInterval: \"3\" is not allowed; use a duration with a unit, such as 50ms, 10s or 2m, up to 8760h",
                "replica: {readWait: 3000000h} | file.yaml: line 1: replica.readWait: \"3000000h\" is not allowed; use a duration with a unit, such as 50ms, 10s or 2m, up to 8760h",
                "mailbox: {laneQuota: 0} | file.yaml: line 1: mailbox.laneQuota: \"0\" is not allowed; use a whole number, 1 or more",
                "replica: {replyBytesMax: 3MiB} | file.yaml: line 1: replica.replyBytesMax: \"3MiB\" is not allowed; use a size from 64KiB to 2MiB",
                "consensus: raft | file.yaml: line 1: consensus: \"raft\" is not allowed; use zab or multi-paxos",
                "acceptLoss: perhaps | file.yaml: line 1: acceptLoss: \"perhaps\" is not allowed; use true or false",
                "timing: {pingTicks: 0} | file.yaml: line 1: timing.pingTicks: \"0\" is not allowed; use a whole number, 1 or more",
                "timing: {initTicks: 4, syncTicks: 3, pingTicks: 1, diskStallTicks: 9} | timing.initTicks: 4 is not allowed; use 5 or more",
                "timing: {tickTime: 1ms} | timing.tickTime: 1ms is not allowed; use 10ms to 10s",
                "timing: {pingTicks: 20} | timing.syncTicks (30) must exceed twice timing.pingTicks (20)",
                "timing: {initTicks: 20} | timing.initTicks (20) must not be less than timing.syncTicks (30)",
                "timing: {diskStallTicks: 4} | timing.diskStallTicks (4) must exceed timing.pingTicks (4)",
            })
    void rejectsInvalidConfigurationNamingTheKey(String yaml, String message) {
        assertThatThrownBy(() -> of(yaml)).isInstanceOf(ConfigException.class).hasMessage(message);
    }

    private static final Set<ConfigKey<?>> FILES = Set.of(
            ConfigKey.DATA,
            ConfigKey.JOURNAL_DIRECTORY,
            ConfigKey.JAAS,
            ConfigKey.SECRET,
            ConfigKey.TLS_CERTIFICATE,
            ConfigKey.TLS_KEY,
            ConfigKey.TLS_CA,
            ConfigKey.TLS_KEY_PASSWORD,
            ConfigKey.TLS_CA_PASSWORD,
            ConfigKey.TLS_PEER_CERTIFICATE,
            ConfigKey.TLS_PEER_CA,
            ConfigKey.TLS_PEER_KEY_PASSWORD,
            ConfigKey.TLS_PEER_CA_PASSWORD);

    /** For every key, the error names the key and its allowed values. */
    @Test
    void refusesAWrongValueOfEveryKey() {
        for (ConfigKey<?> key : ConfigKey.all()) {
            boolean anyText = FILES.contains(key);
            String wrong = anyText ? " " : "-7 wrong";
            ConfigText text = new ConfigText();
            text.set(key, wrong);
            assertThatThrownBy(() -> ServerConfig.of(text))
                    .isInstanceOf(ConfigException.class)
                    .hasMessage(key.name() + ": \"" + wrong + "\" is not allowed; use " + key.allowed());
        }
    }

    @Test
    void sizesTakeDecimalUnitsAndThoseOfKubernetes() {
        assertThat(of("limits.requestBytesMax: 4MB").requestBytesMax()).isEqualTo(4_000_000);
        assertThat(of("limits.watchBytesMax: 512Mi").watchBytesMax()).isEqualTo(512 << 20);
    }

    @Test
    void refusesAFileThatCannotBeRead(@TempDir Path directory) {
        assertThatThrownBy(() -> ConfigText.ofFile(directory))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("config: " + directory + " cannot be read: ");
    }

    /** Less than a quorum could not confirm peers that join later, and two such bootstrap sets could be disjoint. */
    @Test
    void rejectsABootstrapSetSmallerThanAQuorum() {
        assertThatThrownBy(() -> of("id: 1\nensemble: {1: h:1:2, 2: h:3:4, 3: h:5:6}\nfound: [3]\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("found: \"[3]\" is not allowed; list at least 2 of the peer ids [1, 2, 3]");
    }

    @Test
    void yamlErrorReportsTheProblemRatherThanTheParserContext() {
        assertThatThrownBy(() -> of("id: 1\n\tx: 2\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(" is not YAML: found character '\\t(TAB)'");
        assertThatThrownBy(() -> of("id: \"1\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(" is not YAML: found unexpected end of stream");
    }

    @Test
    void rejectsANonTextFile(@TempDir Path directory) throws IOException {
        Path file = Files.write(directory.resolve("x.yaml"), new byte[] {'i', 'd', ':', ' ', (byte) 0xff});
        assertThatThrownBy(() -> ConfigText.ofFile(file))
                .isInstanceOf(ConfigException.class)
                .hasMessage("config: " + file + " is not UTF-8");
    }

    @Test
    void rejectsADuplicateKey() {
        assertThatThrownBy(() -> of("id: 1\nid: 2\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("file.yaml: line 2 is not YAML: ");
    }

    @Test
    void fourLetterWordsAreAllOrSomeOrNone() {
        assertThat(of("id: 1").zooKeeperWords()).hasSize(15);
        assertThat(of("zookeeper:\n  words: [ruok, mntr]").zooKeeperWords()).containsExactly("ruok", "mntr");
        assertThat(of("zookeeper:\n  words: off").zooKeeperWords()).isEmpty();
        assertThatThrownBy(() -> of("zookeeper:\n  words: ruok,kill"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(
                        "use off to disable the four-letter commands, or a comma-separated list of: ruok, srvr");
    }

    /** The manual has one row per key, with its default, in declaration order. */
    @Test
    void isDocumentedKeyByKey() throws IOException {
        String document = Files.readString(Path.of("docs/reference/configuration.md"));
        int from = 0;
        for (ConfigKey<?> key : ConfigKey.all()) {
            String shown = key.defaultText().isEmpty() ? "" : "`" + key.defaultText() + "`";
            int row = document.indexOf("\n| `" + key.name() + "` | ", from);
            assertThat(row).as("row of %s", key.name()).isPositive();
            String line = document.substring(row + 1, document.indexOf('\n', row + 1));
            assertThat(line.split("\\|")).hasSize(4);
            assertThat(line).contains("| " + shown);
            from = row;
        }
    }

    private static ServerConfig of(String yaml) {
        return ServerConfig.of(ConfigText.ofYaml(yaml, "file.yaml", Map.of()));
    }
}
