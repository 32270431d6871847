package io.fluxkeeper.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubcommandsTest {
    @ParameterizedTest
    @ValueSource(strings = {"get /a", "-c peer:1 --json get /a", "--timeout=1s get --help", "--context set get /a"})
    void onlyTheNamedCommandIsLoaded(String line) {
        assertThat(loadedFor(line)).containsExactly("get");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-c", "help get", "--help get", "gte get", "@file get", "--unknown get", "-c get"})
    void helpAndMistakesLoadAllCommands(String line) {
        assertThat(loadedFor(line)).contains("get", "set", "version");
    }

    private static Set<String> loadedFor(String line) {
        try (RootCommand root = new RootCommand(CliResult.console())) {
            return Cli.commandLine(root, root.console(), line.split(" "))
                    .getSubcommands()
                    .keySet();
        }
    }
}
