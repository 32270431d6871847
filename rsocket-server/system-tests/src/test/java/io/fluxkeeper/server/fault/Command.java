package io.fluxkeeper.server.fault;

import io.fluxkeeper.core.process.Launcher;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/** Runs a local command to completion. */
final class Command {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Command() {}

    /** @return the exit code; -1 when there is no such program */
    static int run(List<String> command) {
        try {
            return Launcher.command(command).run(TIMEOUT).code();
        } catch (UncheckedIOException noSuchProgram) {
            return -1;
        }
    }
}
