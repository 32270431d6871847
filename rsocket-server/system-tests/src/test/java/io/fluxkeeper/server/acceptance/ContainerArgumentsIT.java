package io.fluxkeeper.server.acceptance;

import static io.fluxkeeper.core.timeout.Waits.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fluxkeeper.core.process.ChildProcess;
import io.fluxkeeper.core.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Combines the Containerfile's ENTRYPOINT and CMD with arguments, as a container engine does. The launcher is replaced
 * by one that prints its arguments, because a real peer would listen on all interfaces.
 */
class ContainerArgumentsIT {
    private static final String LISTEN = "--client 0.0.0.0:7400 --admin 0.0.0.0:7600";

    @TempDir
    static Path home;

    @TempDir
    Path directory;

    private final Map<String, String> variables = new HashMap<>(Map.of("FLUXKEEPER_CFG_INSECURE", "all"));

    @BeforeAll
    static void replaceLauncher() throws IOException {
        ReleaseArchive.unpack(home);
        Files.writeString(home.resolve("bin/fluxkeeper"), "#!/bin/sh\necho \"$@\"\n");
        Path entrypoint = home.resolve("bin/container-entrypoint");
        Files.writeString(entrypoint, Files.readString(entrypoint).replace("=/run/secrets/", "=secrets/"));
    }

    @Test
    void withoutArgumentsAPeerRuns() throws Exception {
        assertThat(container("")).isEqualTo("server " + LISTEN + " --data /data/peer");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server                           | server LISTEN --data /data/peer
            server --zookeeper-port 2181     | server LISTEN --data /data/peer --zookeeper-port 2181
            server --data=/other             | server LISTEN --data=/other
            server --admin off               | server --client 0.0.0.0:7400 --data /data/peer --admin off
            server --client 127.0.0.1:1      | server --data /data/peer --client 127.0.0.1:1
            server --id 1 --ensemble 1=a:1:2 | server --data /data/peer --id 1 --ensemble 1=a:1:2
            server restore file              | server restore --data /data/peer file
            server verify peer               | server verify peer
            server --config /dev/stdin       | server --config /dev/stdin
            server --id 1 @flags             | server --id 1 @flags
            -c host:7400 get /               | -c host:7400 get /
            """)
    void argumentsKeepTheDefaultsThatTheyDoNotOverride(String arguments, String expected) throws Exception {
        assertThat(container(arguments)).isEqualTo(expected.replace("LISTEN", LISTEN));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zookeeper: {clientPort: 2181}    | LISTEN --data /data/peer
            zookeeper.clientPortAddress: a   | --data /data/peer
            '# data: /other'                 | LISTEN --data /data/peer
            Data: /other                     | LISTEN
            {"audit":"on","data":"/other"}   | LISTEN
            ensemble:                        | --data /data/peer
            """)
    void aConfigurationFileOverridesTheDefaults(String yaml, String added) throws Exception {
        Files.writeString(directory.resolve("peer.yaml"), yaml);

        for (String flag : List.of(" --config peer.yaml", " --config=peer.yaml")) {
            assertThat(container("server" + flag)).isEqualTo("server " + added.replace("LISTEN", LISTEN) + flag);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FLUXKEEPER_CFG_DATA                          | /other  | server LISTEN
            FLUXKEEPER_CFG_DATA                          | ''      | server LISTEN --data /data/peer
            FLUXKEEPER_DATA                              | /other  | server LISTEN --data /data/peer
            FLUXKEEPER_CFG_ENSEMBLE                      | 1=a:1:2 | server --data /data/peer
            FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_PORT_ADDRESS | a       | server --data /data/peer
            FLUXKEEPER_CFG_ZOOKEEPER_CLIENT_PORT         | 2181    | server LISTEN --data /data/peer
            """)
    void aVariableOverridesTheDefaults(String name, String value, String expected) throws Exception {
        variables.put(name, value);

        assertThat(container("")).isEqualTo(expected.replace("LISTEN", LISTEN));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server                           | true  | server --secret secrets/fluxkeeper LISTEN --data /data/peer
            server --id 1 --ensemble 1=a:1:2 | true  | server --secret secrets/fluxkeeper --data /data/peer --id 1 --ensemble 1=a:1:2
            server check --id 1              | true  | server check --secret secrets/fluxkeeper --data /data/peer --id 1
            server --secret other            | true  | server LISTEN --data /data/peer --secret other
            server --config tls.yaml         | false | server LISTEN --data /data/peer --config tls.yaml
            server --client 127.0.0.1:1      | false | server --data /data/peer --client 127.0.0.1:1
            server --help                    | false | server LISTEN --data /data/peer --help
            secret                           | false | secret
            """)
    void aMountedSecretIsTheDefault(String arguments, boolean mounted, String expected) throws Exception {
        variables.clear();
        Files.writeString(directory.resolve("tls.yaml"), "tls:\n  certificate: peer.pem");
        if (mounted) {
            Files.createFile(Files.createDirectory(directory.resolve("secrets")).resolve("fluxkeeper"));
        }

        assertThat(container(arguments)).isEqualTo(expected.replace("LISTEN", LISTEN));
    }

    @Test
    void theDataDirectoryOfAnEarlierImageStaysInUse() throws Exception {
        Files.createDirectory(directory.resolve("fluxkeeper-data"));

        assertThat(container("server --id 1")).doesNotContain("--data");
        assertThat(container("")).endsWith("--data /data/peer");
    }

    /** Returns the launcher's arguments. The test's directory stands in for {@code /data}. */
    private String container(String arguments) throws IOException {
        Path program = home.resolve("bin")
                .resolve(Path.of(instruction("ENTRYPOINT").get(0)).getFileName());
        Launcher container = Launcher.command(
                        program, arguments.isEmpty() ? instruction("CMD") : List.of(arguments.split(" ")))
                .directory(directory);
        variables.forEach(container::environment);
        ChildProcess.Result result = container.run(SOON);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output().strip().replace(directory.toRealPath().toString(), "/data");
    }

    private static List<String> instruction(String name) throws IOException {
        String line = Files.readAllLines(home.resolve("Containerfile")).stream()
                .filter(each -> each.startsWith(name))
                .findFirst()
                .orElseThrow();
        return List.of(new ObjectMapper().readValue(line.substring(name.length()), String[].class));
    }
}
