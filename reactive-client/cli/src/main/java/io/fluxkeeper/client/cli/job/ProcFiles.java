package io.fluxkeeper.client.cli.job;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Reads what Linux's {@code /proc} says about a process. On other systems, or without permission, every answer is false. */
final class ProcFiles {
    // The positions of fields in the stat file, after the program's name.
    private static final int STATE = 0;
    private static final int GROUP = 2;
    private static final int SESSION = 3;
    private static final int TERMINAL = 4;
    private static final int TERMINAL_GROUP = 5;
    private static final int THREADS = 17;
    private static final int CAUGHT_SIGNALS = 31;

    private static final long SIGINT_BIT = 2;

    private ProcFiles() {}

    /** Whether the process has exited. Java counts it as alive until its parent collects it, which may be never. */
    static boolean isZombie(ProcessHandle process) {
        return stat(process, STATE).equals("Z") && stat(process, THREADS).equals("1");
    }

    static boolean hasVariable(ProcessHandle process, String name) {
        return read(process, "environ").contains(name + "=");
    }

    /** Whether the process receives the signals that its terminal sends, such as for Ctrl-C. */
    static boolean isInForeground(ProcessHandle process) {
        String group = stat(process, GROUP);
        return !group.isEmpty() && group.equals(stat(process, TERMINAL_GROUP));
    }

    static boolean areAvailable() {
        return !stat(ProcessHandle.current(), STATE).isEmpty();
    }

    /** Whether the process has a controlling terminal, which it loses when that hangs up. */
    static boolean hasTerminal(ProcessHandle process) {
        String terminal = stat(process, TERMINAL);
        return !terminal.isEmpty() && !terminal.equals("0");
    }

    static boolean lacksSigintHandler(ProcessHandle process) {
        String caught = stat(process, CAUGHT_SIGNALS);
        return !caught.isEmpty() && (Long.parseUnsignedLong(caught) & SIGINT_BIT) == 0;
    }

    /** Whether the process belongs to another process group than this one. */
    static boolean isInOtherGroup(ProcessHandle process) {
        return !stat(process, GROUP).equals(stat(ProcessHandle.current(), GROUP));
    }

    /** Whether the process has detached itself from both the session and the output of this one. */
    static boolean isDaemon(ProcessHandle process) {
        String session = stat(process, SESSION);
        ProcessHandle self = ProcessHandle.current();
        return !session.isEmpty()
                && !session.equals(stat(self, SESSION))
                && Collections.disjoint(outputs(process), outputs(self));
    }

    private static List<String> outputs(ProcessHandle process) {
        return Stream.of("fd/1", "fd/2")
                .map(name -> target(file(process, name)))
                .filter(target -> !target.isEmpty() && !target.equals("/dev/null"))
                .toList();
    }

    private static String target(Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (IOException closed) {
            return "";
        }
    }

    private static String stat(ProcessHandle process, int field) {
        String line = read(process, "stat");
        String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
        return field < fields.length ? fields[field] : "";
    }

    private static String read(ProcessHandle process, String name) {
        // Unlike a channel, this stream also works on an interrupted thread.
        try (InputStream in = new FileInputStream(file(process, name).toFile())) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException unavailable) {
            return "";
        }
    }

    private static Path file(ProcessHandle process, String name) {
        return Path.of("/proc", Long.toString(process.pid()), name);
    }
}
