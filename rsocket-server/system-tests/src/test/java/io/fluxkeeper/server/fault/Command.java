package io.fluxkeeper.server.fault;

import static io.fluxkeeper.core.timeout.Waits.SOON;

import io.fluxkeeper.core.process.Launcher;
import java.io.UncheckedIOException;
import java.util.List;

/** Runs a local command to completion. */
final class Command {

    private Command() {}

    /** @return the exit code; -1 when there is no such program */
    static int run(List<String> command) {
        try {
            return Launcher.command(command).run(SOON).code();
        } catch (UncheckedIOException noSuchProgram) {
            return -1;
        }
    }
}
