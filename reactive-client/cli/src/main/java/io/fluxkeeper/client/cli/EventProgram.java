package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.TreeEvent;
import io.fluxkeeper.client.cli.job.Job;
import io.fluxkeeper.core.protocol.ChangePosition;
import io.fluxkeeper.core.znode.Stat;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program once per event, sequentially. The program gets the event in environment variables, and the znode's
 * data, if requested, on standard input. It inherits this process's output streams.
 */
final class EventProgram {
    /** How many events to prefetch while the program runs; later ones stay on the server. */
    static final int AHEAD = 4;

    /** The delay between SIGTERM and SIGKILL when this process shuts down. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final List<String> command;
    private final boolean withData;
    private final Console console;

    EventProgram(List<String> command, boolean withData, Console console) {
        this.command = command;
        this.withData = withData;
        this.console = console;
    }

    /**
     * Runs the program and waits for it to exit.
     *
     * @param position where a later watch can resume; null if it cannot
     * @return whether it succeeded; a failure has already been reported to the user
     */
    boolean run(TreeEvent event, @Nullable ChangePosition position) throws InterruptedException {
        if (withData && event instanceof TreeEvent.OfZnode znode && OutputFormat.lacksData(znode)) {
            console.printError(
                    command.get(0) + " was not run, because no reachable peer has the data of " + znode.path());
            return false;
        }
        ProcessBuilder program = new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        describe(event, position, program.environment());
        Job job;
        try {
            job = Job.start(program);
        } catch (IOException notStarted) {
            console.printError(String.valueOf(notStarted.getMessage()));
            return false;
        }
        Process process = job.main();
        try {
            feed(process, withData && event instanceof TreeEvent.OfZnode znodeEvent ? znodeEvent.data() : null);
            int code = process.waitFor();
            if (code != 0) {
                console.printError(
                        command.get(0) + " exited with code " + code + " for " + new EventFormatter(false).text(event));
            }
            return code == 0;
        } finally {
            if (process.isAlive()) {
                job.stop(GRACE);
            }
        }
    }

    private static void describe(TreeEvent event, @Nullable ChangePosition position, Map<String, String> environment) {
        environment.put("FLUXKEEPER_ZXID", event.zxid().toString());
        environment.put("FLUXKEEPER_TYPE", EventFormatter.type(event));
        environment.remove("FLUXKEEPER_PATH"); // an enclosing watch command may have set these variables
        environment.remove("FLUXKEEPER_VERSION");
        environment.remove("FLUXKEEPER_POSITION");

        if (position != null) {
            environment.put("FLUXKEEPER_POSITION", position.toString());
        }
        if (event instanceof TreeEvent.OfZnode znodeEvent) {
            environment.put("FLUXKEEPER_PATH", znodeEvent.path().value());
            Stat stat = znodeEvent.stat();
            if (stat != null) {
                environment.put("FLUXKEEPER_VERSION", Integer.toString(stat.version()));
            }
        }
    }

    /**
     * Writes the data to the program's standard input. A separate thread does the writing, because the write can block
     * if the program does not read, and a blocked write cannot be interrupted.
     */
    private static void feed(Process process, byte @Nullable [] data) {
        OutputStream input = process.getOutputStream();
        Thread writer = new Thread(
                () -> {
                    try (input) {
                        if (data != null) {
                            input.write(data);
                        }
                    } catch (IOException notRead) {
                        // The program is not required to read its input.
                    }
                },
                "fluxkeeper-event-data");
        writer.setDaemon(true);
        writer.start();
    }
}
