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
            "when this process is elected again. If the command fails, its background",
            "processes are stopped, so that a standby takes over.",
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
