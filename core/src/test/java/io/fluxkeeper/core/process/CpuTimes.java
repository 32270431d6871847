package io.fluxkeeper.core.process;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each test class to the file that {@code -Dtest.cpuTimes} names: the CPU seconds, the elapsed
 * seconds and the class. The CPU time is that of the whole test JVM, and of the child processes that exited meanwhile.
 * Only Linux reports it.
 */
public final class CpuTimes implements TestExecutionListener {
    private static final Path STAT = Path.of("/proc/self/stat");
    /** The position of utime, stime, cutime and cstime among the fields that follow the program's name. */
    private static final int FIRST_TIME_FIELD = 11;

    private static final int TIME_FIELDS = 4;
    private static final double TICKS_PER_SECOND = 100;

    private final @Nullable String file = Files.exists(STAT) ? System.getProperty("test.cpuTimes") : null;
    /** The outermost running class. Its time includes its nested classes. */
    private @Nullable TestIdentifier running;

    private long startTicks;
    private long startNanos;

    @Override
    public void executionStarted(TestIdentifier test) {
        if (file != null && running == null && test.getSource().orElse(null) instanceof ClassSource) {
            running = test;
            startTicks = ticks();
            startNanos = System.nanoTime();
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (file == null || !test.equals(running)) {
            return;
        }
        running = null;
        String line =
                (ticks() - startTicks) / TICKS_PER_SECOND + " " + Math.round((System.nanoTime() - startNanos) / 1e9)
                        + " " + ((ClassSource) test.getSource().orElseThrow()).getClassName() + "\n";
        try {
            Files.writeString(Path.of(file), line, CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long ticks() {
        try {
            String stat = Files.readString(STAT);
            return Arrays.stream(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                    .skip(FIRST_TIME_FIELD)
                    .limit(TIME_FIELDS)
                    .mapToLong(Long::parseLong)
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
