package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.recipe.lock.LockSpec;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "lock",
        sortOptions = false,
        description = {
            "Runs a command while holding a lock, and exits with that command's exit code.",
            "The command is stopped before another client can acquire the lock.",
            "The lock is held until the command and its background processes have ended.",
            ""
        })
final class LockCommand extends HoldingCommand {
    @Option(
            names = {"-s", "--shared"},
            order = 2,
            description = "Acquire a shared lock instead of an exclusive one.")
    private boolean shared;

    @Option(
            names = {"-E", "--conflict-exit-code"},
            order = 5,
            paramLabel = "N",
            converter = Arguments.ExitCodeConverter.class,
            description = "The exit code if --try or --wait gives up, so that the command has not run. Default: 1")
    private int busyCode = Cli.REFUSED;

    @Option(
            names = "--lost-exit-code",
            order = 6,
            paramLabel = "N",
            converter = Arguments.ExitCodeConverter.class,
            description = "The exit code if the lock was lost while the command ran. Default: 1")
    private int lostCode = Cli.REFUSED;

    @ArgGroup
    private @Nullable WaitOptions timeout;

    private static final class WaitOptions {
        @Option(
                names = {"-n", "--try"},
                order = 3,
                description = "Fail immediately if the lock is held.")
        @SuppressWarnings("UnusedVariable") // the option only selects the default, which is not to wait
        private boolean tries;

        @Option(
                names = {"-w", "--wait"},
                order = 4,
                paramLabel = "TIME",
                converter = Arguments.TimeConverter.class,
                description = "Fail if the lock is not acquired within this time, such as 500ms, 10s or 2m.")
        private @Nullable Duration longest;

        Duration time() {
            return longest == null ? Duration.ZERO : longest;
        }
    }

    @Override
    LockSpec lock() {
        LockSpec lock = shared ? LockSpec.shared(path.value()) : LockSpec.exclusive(path.value());
        return timeout == null ? lock : lock.waitAtMost(timeout.time());
    }

    @Override
    int exitCodeIfBusy() {
        return busyCode;
    }

    @Override
    Integer exitCodeIfLost() {
        return lostCode;
    }
}
