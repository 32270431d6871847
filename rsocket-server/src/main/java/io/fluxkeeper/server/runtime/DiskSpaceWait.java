package io.fluxkeeper.server.runtime;

import io.fluxkeeper.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays the start of a peer after a write has failed for lack of space. A peer stops accepting writes before it fills
 * its disk itself, but another program can take the rest.
 */
final class DiskSpaceWait {
    /** Room for a new journal segment. The running peer then applies {@code journal.freeBytesMin} as usual. */
    private static final long FREE_BYTES_MIN = 16 << 20;

    /** With less free space, any I/O error counts, because the operating system may have translated its message. */
    private static final long FULL_BYTES = 1 << 20;

    private static final Pattern NO_SPACE = Pattern.compile(
            "No space left on device|quota exceeded|not enough space on the disk", Pattern.CASE_INSENSITIVE);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    /** The pause between starts doubles up to this, since the free space does not show a quota or a lack of inodes. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceWait.class);

    private final ServerConfig config;
    private final BooleanSupplier cancelled;
    private long pauseNanos;
    private long lastEndedNanos = System.nanoTime();

    DiskSpaceWait(ServerConfig config, BooleanSupplier cancelled) {
        this.config = config;
        this.cancelled = cancelled;
    }

    static boolean isOutOfSpace(Throwable failure, ServerConfig config) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        // Subclasses have other causes, such as damage, a missing permission or a port in use.
        boolean unspecific = root.getClass() == IOException.class || root.getClass() == FileSystemException.class;
        return unspecific
                && (NO_SPACE.matcher(String.valueOf(root.getMessage())).find() || freeBytes(config) < FULL_BYTES);
    }

    static String note(ServerConfig config) {
        return "no space is left for " + config.data()
                + (config.journalDirectory() == null ? "" : " or " + config.journalDirectory())
                + ". Free up disk space; this peer then continues by itself";
    }

    /**
     * Blocks until another start is worth trying.
     *
     * @throws CancellationException if the peer is stopped meanwhile
     */
    void await() throws InterruptedException {
        LOG.warn("peer {}: {}", config.id(), note(config));
        long start = System.nanoTime();
        boolean repeated = start - lastEndedNanos < PeerSupervisor.RESTART_WINDOW.toNanos();
        pauseNanos = Math.min(PAUSE_MAX.toNanos(), Math.max(POLL_INTERVAL.toNanos(), repeated ? 2 * pauseNanos : 0));
        while (System.nanoTime() - start < pauseNanos || freeBytes(config) < FREE_BYTES_MIN) {
            if (cancelled.getAsBoolean()) {
                throw new CancellationException();
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        lastEndedNanos = System.nanoTime();
    }

    private static long freeBytes(ServerConfig config) {
        return Math.min(
                freeBytes(config.data()),
                freeBytes(Objects.requireNonNullElse(config.journalDirectory(), config.data())));
    }

    private static long freeBytes(Path directory) {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException unknown) {
            return Long.MAX_VALUE; // the next start reports what is wrong with the directory
        }
    }
}
