package io.fluxkeeper.server.process;

import io.fluxkeeper.server.Main;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Halts the process when the heap is exhausted. A peer without free heap can neither serve nor stop gracefully. If it
 * kept running, its sockets would stay open, and the other peers would take longer to fail over. The process halts
 * even if no memory can be allocated, and if its log is blocked.
 */
public final class HeapExhausted {
    private static final byte[] LINE =
            "fluxkeeper: the peer has stopped: the heap is exhausted; increase -Xmx, or store less data\n"
                    .getBytes(StandardCharsets.UTF_8);
    private static final FileOutputStream STANDARD_ERROR = new FileOutputStream(FileDescriptor.err);

    /** The maximum number of causes to examine. A limit is needed because a cause chain can be circular. */
    private static final int CAUSES_MAX = 20;

    /** How long the queued log lines may take, and then how long the last line may take. */
    private static final long WRITE_MILLIS_MAX = 500;

    /** Signals the start of {@link #halt} to the thread that enforces its time limit. */
    private static final CountDownLatch HALTING = new CountDownLatch(1);

    private HeapExhausted() {}

    /** Installs a handler that halts the process when any thread dies of an OutOfMemoryError. */
    public static void installHandler() {
        Thread deadline = new Thread(HeapExhausted::haltIfTheLogBlocks, "fluxkeeper-halt");
        deadline.setDaemon(true);
        deadline.start(); // an exhausted heap has no room for a new thread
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
        HALTING.countDown();
        try {
            try {
                LogQueue.flushAll(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WRITE_MILLIS_MAX));
            } finally {
                STANDARD_ERROR.write(LINE);
            }
        } catch (IOException | OutOfMemoryError ignored) {
            // the exit code still reports the failure
        } finally {
            Runtime.getRuntime().halt(Main.FAILED);
        }
    }

    private static void haltIfTheLogBlocks() {
        try {
            HALTING.await();
            Thread.sleep(2 * WRITE_MILLIS_MAX);
            Runtime.getRuntime().halt(Main.FAILED);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
