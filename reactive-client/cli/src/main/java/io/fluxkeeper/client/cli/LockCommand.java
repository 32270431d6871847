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
            "Runs a command while it holds a lock, and exits with its exit code.",
            "The command is stopped before anybody else can have the lock.",
            ""
        })
final class LockCommand extends HoldingCommand {
    @Option(
            names = {"-s", "--shared"},
            order = 2,
            description = "Let others share it; only those without -s wait.")
    private boolean shared;

    @ArgGroup
    private @Nullable Patience patience;

    private static final class Patience {
        @Option(
                names = {"-n", "--try"},
                order = 3,
                description = "Give up if it is taken.")
        @SuppressWarnings("UnusedVariable") // without a time it is the one that was given
        private boolean tries;

        @Option(
                names = {"-w", "--wait"},
                order = 4,
                paramLabel = "TIME",
                converter = Arguments.TimeConverter.class,
                description = "Give up after that time: 500ms, 10s, 2m.")
        private @Nullable Duration longest;

        Duration time() {
            return longest == null ? Duration.ZERO : longest;
        }
    }

    @Override
    LockSpec lock() {
        LockSpec lock = shared ? LockSpec.shared(path.value()) : LockSpec.exclusive(path.value());
        return patience == null ? lock : lock.waitAtMost(patience.time());
    }

    @Override
    boolean isForGood() {
        return false;
    }
}
