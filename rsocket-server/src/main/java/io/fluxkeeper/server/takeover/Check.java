package io.fluxkeeper.server.takeover;

import java.util.Locale;

/** The outcome of one readiness check. The names of the constants, in lower case, are the dry run's output. */
record Check(Topic topic, Result result, String detail) {
    enum Topic {
        CONFIGURATION,
        FILES,
        ZNODES,
        HEAP,
        DISK,
        PAUSE,
        DIFFERENCES,
        PEERS,
        QUORUM,
        EPOCHS,
        VERSION,
        SESSIONS,
        CONNECTIONS,
        WATCHES
    }

    enum Result {
        PASS,
        WARN,
        /** The check could not be made. That fails a dry run, and blocks a take-over. */
        UNKNOWN,
        FAIL
    }

    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    boolean blocks() {
        return result == Result.UNKNOWN || result == Result.FAIL;
    }

    boolean failed() {
        return result == Result.FAIL;
    }
}
