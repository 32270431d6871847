package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.core.znode.Stat;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A program that runs once for each event, one at a time. The event is in its environment, and the data, if wanted, on its
 * standard input. Its output goes where that of this process goes.
 */
final class EventProgram {
    /** Events that are fetched while it runs; the service keeps the later ones. */
    static final int AHEAD = 4;

    /** From SIGTERM to SIGKILL, if this process is to end. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final List<String> command;
    private final boolean withData;
    private final Console console;

    EventProgram(List<String> command, boolean withData, Console console) {
        this.command = command;
        this.withData = withData;
        this.console = console;
    }

    /** Waits for its end. @return whether it succeeded; if not, the user was told */
    boolean run(TreeEvent event) throws InterruptedException {
        ProcessBuilder program = new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        describe(event, program.environment());
        Process process;
        try {
            process = program.start();
        } catch (IOException notStarted) {
            console.complain(String.valueOf(notStarted.getMessage()));
            return false;
        }
        try {
            feed(process, withData && event instanceof TreeEvent.OfZnode told ? told.data() : null);
            int code = process.waitFor();
            if (code != 0) {
                console.complain(command.get(0) + " ended with " + code + " for " + new EventLines(false).text(event));
            }
            return code == 0;
        } finally {
            if (process.isAlive()) {
                ProgramEnd.stop(process, GRACE);
            }
        }
    }

    private static void describe(TreeEvent event, Map<String, String> environment) {
        environment.put("FLUXKEEPER_ZXID", event.zxid().toString());
        environment.put("FLUXKEEPER_TYPE", EventLines.type(event));
        environment.remove("FLUXKEEPER_PATH"); // of a watch that has started this one
        environment.remove("FLUXKEEPER_VERSION");
        environment.remove("FLUXKEEPER_POSITION");
        String position = EventLines.position(event);
        if (position != null) {
            environment.put("FLUXKEEPER_POSITION", position);
        }
        if (event instanceof TreeEvent.OfZnode told) {
            environment.put("FLUXKEEPER_PATH", told.path().value());
            Stat stat = told.stat();
            if (stat != null) {
                environment.put("FLUXKEEPER_VERSION", Integer.toString(stat.version()));
            }
        }
    }

    /** On a thread of its own, since a program that does not read would keep this one from being interrupted. */
    private static void feed(Process process, byte @Nullable [] data) {
        OutputStream input = process.getOutputStream();
        Thread writer = new Thread(
                () -> {
                    try (input) {
                        if (data != null) {
                            input.write(data);
                        }
                    } catch (IOException notRead) {
                        // It may do without.
                    }
                },
                "fluxkeeper-event-data");
        writer.setDaemon(true);
        writer.start();
    }
}
