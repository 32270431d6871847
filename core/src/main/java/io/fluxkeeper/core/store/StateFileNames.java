package io.fluxkeeper.core.store;

import io.fluxkeeper.core.Zxid;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** Names state files after their initial zxid, with a numeric suffix if that name is taken. */
final class StateFileNames {
    static final String PREFIX = "state-";
    static final String SUFFIX = ".mv";
    /** The file name prefix of a snapshot that is still being received. A restart deletes such files. */
    static final String RECEIVING_PREFIX = "receiving-";

    /**
     * The file name prefix of a replaced state file. The file may hold data that no other peer has, so it is kept for
     * the operator to inspect and delete.
     */
    static final String KEPT_PREFIX = "kept-";

    /**
     * The file name prefix of a state file that was found corrupt at startup. At most one such file is kept, until the
     * peer is repaired.
     */
    static final String DAMAGED_PREFIX = "damaged-";

    private StateFileNames() {}

    static String free(Zxid zxid, Predicate<String> taken) {
        return free(PREFIX + String.format("%016x", zxid.value()), taken);
    }

    static String freeReceiving(Predicate<String> taken) {
        return free(RECEIVING_PREFIX + "0", taken);
    }

    /** Names the copy of a {@link SpoolingPin}. The prefix makes every release delete it after a crash. */
    static String freeSpool(Predicate<String> taken) {
        return free(RECEIVING_PREFIX + "spool", taken);
    }

    static String freeKept(String name, Predicate<String> taken) {
        return free(KEPT_PREFIX + name.substring(0, name.length() - SUFFIX.length()), taken);
    }

    static boolean isState(String name) {
        return name.startsWith(PREFIX) && name.endsWith(SUFFIX);
    }

    static boolean isKept(String name) {
        return name.startsWith(KEPT_PREFIX) && name.endsWith(SUFFIX);
    }

    static boolean isDamaged(String name) {
        return name.startsWith(DAMAGED_PREFIX) && name.endsWith(SUFFIX);
    }

    static List<String> setAside(String name, Collection<String> all) {
        return all.stream()
                .filter(each -> isDamaged(each) || each.equals(KEPT_PREFIX + name))
                .toList();
    }

    static boolean isStateOrIncoming(String name) {
        return isState(name) || name.startsWith(RECEIVING_PREFIX) && name.endsWith(SUFFIX);
    }

    private static String free(String stem, Predicate<String> taken) {
        String name = stem + SUFFIX;
        for (int attempt = 1; taken.test(name); attempt++) {
            name = stem + "-" + attempt + SUFFIX;
        }
        return name;
    }
}
