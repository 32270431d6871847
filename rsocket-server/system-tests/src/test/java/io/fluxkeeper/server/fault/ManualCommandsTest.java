package io.fluxkeeper.server.fault;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the manual shows exactly the commands that {@link OperatorWays} runs. */
class ManualCommandsTest {
    private static final Path MEMBERS = Path.of("docs/members.md");
    private static final Path BACKUP = Path.of("docs/backup.md");

    @ParameterizedTest
    @ValueSource(
            strings = {
                ManualCommands.START_ONE,
                ManualCommands.START_THREE,
                ManualCommands.THREE_TO_FIVE,
                ManualCommands.BACK_TO_ONE,
                ManualCommands.NEW_ADDRESS,
                ManualCommands.EMPTY,
                ManualCommands.BACK_UP,
                ManualCommands.RESTORE
            })
    void manualContainsTheTestedCommandsVerbatim(String commands) throws IOException {
        assertThat(Files.readString(MEMBERS) + Files.readString(BACKUP))
                .contains("```\n" + commands.strip() + "\n```\n");
    }

    /** With a dynamic user, systemd makes the directory a symlink, and copying a symlink would back up nothing. */
    @Test
    void systemdUnitUsesTheDataDirectoryNamedInTheManual() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/package/systemd/fluxkeeper.service")))
                .contains("StateDirectory=" + Path.of("/var/lib").relativize(Path.of(Machines.DATA)))
                .anyMatch(line -> line.startsWith("ExecStart=") && line.endsWith(" --data " + Machines.DATA))
                .anyMatch(line -> line.startsWith("User="))
                .noneMatch(line -> line.startsWith("DynamicUser="));
    }
}
