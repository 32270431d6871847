package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.recipe.lock.LockSpec;
import picocli.CommandLine.Command;

@Command(
        name = "lead",
        sortOptions = false,
        description = {
            "Runs a command while this process leads, and exits with its exit code.",
            "The command is stopped before anybody else can lead, and started again",
            "when it is this one's turn.",
            ""
        })
final class LeadCommand extends HoldingCommand {
    @Override
    LockSpec lock() {
        return LockSpec.exclusive(path.value());
    }

    @Override
    boolean isForGood() {
        return true;
    }
}
