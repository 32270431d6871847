package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.recipe.lock.LockSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "lead",
        sortOptions = false,
        description = {
            "Runs a command while this process is the elected leader, and exits with that command's exit code.",
            "The command is stopped before another process can lead, and restarted",
            "when this process is elected again. If the command exits with 0, its background",
            "processes keep the leadership; otherwise they are stopped.",
            ""
        })
final class LeadCommand extends HoldingCommand {
    @Override
    LockSpec lock() {
        return LockSpec.exclusive(path.value());
    }

    @Override
    @Nullable Integer exitCodeIfLost() {
        return null;
    }

    @Override
    boolean failsOver() {
        return true;
    }
}
