package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.SessionId;
import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.MalformedBytesException;
import io.fluxkeeper.core.rules.Rule;
import io.fluxkeeper.core.tree.Znode;
import java.util.List;

/**
 * Decides which values of busy znodes are recorded, from {@link Rule#FAIR_BUSY_VALUES} on. A value that another session
 * replaces is charged to that session, so that the clients which write all the time cannot use up the allowance of one that steps in.
 * Any other value is charged to its znode.
 */
final class BusyValues {
    static final String KEY_PREFIX = "busy-";

    private static final String SESSIONS_KEY = KEY_PREFIX + "sessions";
    private static final String ZNODES_KEY = KEY_PREFIX + "znodes";

    private final LastWriters writers;
    private final FairAllowance sessions;
    private final FairAllowance znodes;

    BusyValues(UndoLog.Hash hashes) {
        writers = new LastWriters(hashes);
        sessions = new FairAllowance(SESSIONS_KEY, hashes);
        znodes = new FairAllowance(ZNODES_KEY, hashes);
    }

    List<SmallRow> rows() {
        return List.of(writers, sessions, znodes);
    }

    void startMinute() {
        sessions.startMinute();
        znodes.startMinute();
    }

    /** Whether to record the value. A session's first one of a minute is free, so that a single reset always fits. */
    boolean admit(String path, Znode overwritten, SessionId session, long zxid) {
        long weight = Room.weightOf(path, overwritten);
        if (!writers.replacesOwn(path, overwritten, session, zxid)
                && (sessions.register(session.value()) || sessions.admit(session.value(), weight))) {
            return true;
        }
        return znodes.admit(path.hashCode(), weight);
    }

    void restore(String key, BinaryReader in) {
        switch (key) {
            case LastWriters.KEY -> writers.restore(in);
            case SESSIONS_KEY -> sessions.restore(in);
            case ZNODES_KEY -> znodes.restore(in);
            default -> throw new MalformedBytesException("the undo log has an unknown row");
        }
    }
}
