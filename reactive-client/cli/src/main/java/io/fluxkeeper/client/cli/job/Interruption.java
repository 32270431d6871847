package io.fluxkeeper.client.cli.job;

import io.fluxkeeper.link.process.Signals;
import java.io.File;
import java.util.List;

/**
 * Ends this process by SIGINT. Bash aborts a script after Ctrl-C only if the running command has died of that signal.
 * If the command merely exits with 130, as Java does, the script continues with its next step.
 */
public final class Interruption {
    /** The exit code that shells report for SIGINT. */
    public static final int EXIT_CODE = 130;

    private Interruption() {}

    /** Returns if the system has no signals, or if the process was started with SIGINT ignored. */
    public static void raise() {
        if (File.separatorChar == '/' && Signals.useDefaultAction("INT")) {
            Job.signal("INT", List.of(ProcessHandle.current()));
        }
    }
}
