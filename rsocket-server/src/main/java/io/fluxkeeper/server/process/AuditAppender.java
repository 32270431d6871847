package io.fluxkeeper.server.process;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Opens the audit file again if it was moved or deleted, or could not be opened. Logback alone would keep writing to
 * the old file, or stay stopped. Public only because the Logback configuration refers to this class by name.
 */
public final class AuditAppender extends RollingFileAppender<ILoggingEvent> {
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private long checkedNanos = System.nanoTime();
    private @Nullable Object openedKey;
    private boolean failing;

    @Override
    protected synchronized void subAppend(ILoggingEvent line) {
        long now = System.nanoTime();
        if (now - checkedNanos >= CHECK_INTERVAL_NANOS) {
            checkedNanos = now;
            if (failing || !Objects.equals(openedKey, keyOf(getFile()))) {
                openFile(getFile());
            }
        }
        super.subAppend(line);
    }

    /** Reports only the first of a series of failures. */
    @Override
    public synchronized void openFile(String name) {
        try {
            File directory = new File(name).getAbsoluteFile().getParentFile();
            if (directory != null && !directory.mkdirs() && !directory.exists()) {
                throw new IOException(directory + " cannot be created"); // Logback would report each attempt
            }
            super.openFile(name);
            openedKey = keyOf(name);
            failing = false;
        } catch (IOException failure) {
            if (getOutputStream() == null) { // otherwise the moved file is better than none
                setOutputStream(OutputStream.nullOutputStream());
            }
            if (!failing) {
                failing = true;
                addError("cannot open " + name, failure);
            }
        }
    }

    /** Returns the file's inode; null if the file is missing, or the system has no inodes. */
    private static @Nullable Object keyOf(String name) {
        try {
            return Files.readAttributes(Path.of(name), BasicFileAttributes.class)
                    .fileKey();
        } catch (IOException missing) {
            return null;
        }
    }
}
