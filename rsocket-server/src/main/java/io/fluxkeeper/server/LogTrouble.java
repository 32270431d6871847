package io.fluxkeeper.server;

import ch.qos.logback.core.status.Status;
import ch.qos.logback.core.status.StatusListener;
import org.slf4j.LoggerFactory;

/**
 * Writes an error to the main log when the audit log cannot be written. Logback would otherwise hide such failures. The
 * Logback configuration refers to this class by name.
 */
public final class LogTrouble implements StatusListener {
    @Override
    public void addStatusEvent(Status status) {
        if (status.getEffectiveLevel() >= Status.ERROR) {
            Throwable why = status.getThrowable();
            LoggerFactory.getLogger(LogTrouble.class)
                    .error("cannot write the audit log: {}", why == null ? status.getMessage() : why.getMessage());
        }
    }
}
