package io.fluxkeeper.server.process;

import io.fluxkeeper.server.Main;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/**
 * Halts the process when the heap is exhausted. A peer without free heap can neither serve nor stop gracefully. If it
 * kept running, its sockets would stay open, and the other peers would take longer to fail over. The code that halts
 * the process allocates no memory.
 */
public final class HeapExhausted {
    private static final byte[] LINE =
            "fluxkeeper: the peer has stopped: the heap is exhausted; increase -Xmx, or store less data\n"
                    .getBytes(StandardCharsets.UTF_8);
    private static final FileOutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);

    /** The maximum number of causes to examine. A limit is needed because a cause chain can be circular. */
    private static final int CAUSES_MAX = 20;

    private HeapExhausted() {}

    /** Installs a handler that halts the process when any thread dies of an OutOfMemoryError. */
    public static void installHandler() {
        Thread.UncaughtExceptionHandler others = Thread.getDefaultUncaughtExceptionHandler();
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            if (isCauseOf(error)) {
                halt();
            } else if (others != null) {
                others.uncaughtException(thread, error);
            } else {
                // Delegating to the thread group would call this handler again.
                LoggerFactory.getLogger(HeapExhausted.class).error("thread {} has failed", thread.getName(), error);
            }
        });
    }

    /** Searches the cause chain for an OutOfMemoryError, because MVStore and Reactor wrap it. */
    public static boolean isCauseOf(Throwable error) {
        Throwable cause = error;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof OutOfMemoryError) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    public static void halt() {
        try {
            STANDARD_ERROR.write(LINE);
        } catch (IOException | OutOfMemoryError ignored) {
            // the exit code still reports the failure
        } finally {
            Runtime.getRuntime().halt(Main.FAILED);
        }
    }
}
