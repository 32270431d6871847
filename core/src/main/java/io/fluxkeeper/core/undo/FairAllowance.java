package io.fluxkeeper.core.undo;

import io.fluxkeeper.core.binary.BinaryReader;
import io.fluxkeeper.core.binary.BinaryWriter;
import java.util.TreeMap;

/**
 * One minute's allowance, shared by many users. None may hold more than is left, so a single heavy user gets half, and a light one still
 * finds room after any number of heavy ones that run side by side.
 */
final class FairAllowance extends SmallRow {
    static final int BYTES_PER_MINUTE = 4 << 20;

    /** Further users count as one. */
    static final int USERS_MAX = 1_024;

    private static final long FURTHER_USERS = Long.MIN_VALUE;

    private final TreeMap<Long, Integer> used = new TreeMap<>();
    private int left = BYTES_PER_MINUTE;

    FairAllowance(String key, UndoLog.Hash hashes) {
        super(key, hashes);
    }

    void startMinute() {
        if (!used.isEmpty()) {
            used.clear();
            left = BYTES_PER_MINUTE;
            changed();
        }
    }

    /** Returns true once a minute for each user that can be told from the others. */
    boolean register(long user) {
        if (used.size() >= USERS_MAX || used.putIfAbsent(user, 0) != null) {
            return false;
        }
        changed();
        return true;
    }

    /** Charges the weight to the user if it fits. */
    boolean admit(long user, long weight) {
        if (2 * weight > left) {
            return false;
        }
        long key = used.size() < USERS_MAX || used.containsKey(user) ? user : FURTHER_USERS;
        long after = used.getOrDefault(key, 0) + weight;
        if (after > left - weight) {
            return false;
        }
        used.put(key, (int) after);
        left -= (int) weight;
        changed();
        return true;
    }

    @Override
    void writeTo(BinaryWriter out) {
        used.forEach((user, bytes) -> out.writeLong(user).writeInt(bytes));
    }

    void restore(BinaryReader in) {
        while (in.remaining() > 0) {
            long user = in.readLong();
            int bytes = in.readInt();
            used.put(user, bytes);
            left -= bytes;
        }
    }
}
